# shellcheck shell=bash disable=SC2154
# Installs the programs that the stages of .ci/run need. The caller sets scratch to a temporary directory.

as_root() { if ((EUID == 0)); then "$@"; else sudo "$@"; fi; }

# Installs Debian packages.
install() {
  echo "== installing $*"
  as_root apt-get update -q
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$@"
}

# Installs the packages that follow a command's name, if that command is missing.
need() { command -v "$1" >/dev/null || install "${@:2}"; }

need_java() {
  need javac openjdk-25-jdk-headless
  # Linux distributions have an older Maven, so the wrapper stands in for it.
  if [[ ! $(mvn --version 2>/dev/null) =~ Maven\ (3\.[1-9][0-9]|[4-9]) ]]; then
    mkdir "$scratch/maven"
    printf '#!/bin/sh\nexec "%s/mvnw" "$@"\n' "$PWD" >"$scratch/maven/mvn"
    chmod +x "$scratch/maven/mvn"
    PATH=$scratch/maven:$PATH
  fi
  need python3 python3 # The tests of faults and upgrades are written in it.
}

# Puts a program on the PATH. If it is missing, installs the packages that follow its name from conda-forge.
need_conda() {
  if command -v "$1" >/dev/null; then return; fi
  command -v micromamba >/dev/null || skip "needs $1, or micromamba to install it"
  micromamba create -q -y -p "$scratch/$1" -c conda-forge "${@:2}"
  PATH=$scratch/$1/bin:$PATH
}

# Creates an environment with packages from conda-forge, and prints the folder of its programs.
conda_environment() {
  [[ -d $scratch/$1 ]] || micromamba create -q -y -p "$scratch/$1" -c conda-forge "${@:2}" >&2
  echo "$scratch/$1/bin"
}

need_micromamba() { command -v micromamba >/dev/null || skip 'needs micromamba'; }

need_kubernetes() {
  local program
  need python3 python3
  need openssl openssl
  for program in helm kube-apiserver kube-controller-manager kubectl etcd docker-compose; do
    need_conda "$program" kubernetes-helm kubernetes-server kubernetes-client etcd docker-compose
  done
}

# Unpacks the packages that a function downloads. Installing them would start their servers.
unpack() {
  local into=$1 download=$2 package
  mkdir -p "$into"
  (cd "$into" && { "$download" || { as_root apt-get update -q && "$download"; }; })
  for package in "$into"/*.deb; do dpkg -x "$package" "$into"; done
}

# Older releases ship the tool with the server.
download_promtool() { apt-get download -q promtool 2>/dev/null || apt-get download -q prometheus; }

download_coturn() { download_with_libraries coturn; }
download_nginx() { download_with_libraries nginx; }

# Downloads a package, and those of its dependencies that the system lacks.
download_with_libraries() {
  local packages
  packages=$(apt-get install -s --no-install-recommends "$1" | awk '$1 == "Inst" { print $2 }') &&
    xargs apt-get download -q <<<"$packages"
}

need_promtool() {
  if command -v promtool >/dev/null; then return; fi
  unpack "$scratch/promtool" download_promtool
  PATH=$scratch/promtool/usr/bin:$PATH
}

need_turnserver() {
  local libraries coturn=$scratch/coturn
  if command -v turnserver >/dev/null; then return; fi
  unpack "$coturn" download_coturn
  libraries=$(find "$coturn" -name '*.so*' -printf '%h\n' | sort -u | paste -sd:)
  printf '#!/bin/sh\nLD_LIBRARY_PATH="%s" exec "%s" "$@"\n' "$libraries" "$coturn/usr/bin/turnserver" >"$coturn/turnserver"
  chmod +x "$coturn/turnserver"
  PATH=$coturn:$PATH
}

need_nginx() {
  if command -v nginx >/dev/null; then return; fi
  unpack "$scratch/nginx" download_nginx
  PATH=$scratch/nginx/usr/sbin:$PATH
}
