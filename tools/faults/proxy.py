"""nginx in front of servers. It sends each request to the next one in turn."""
import http.client
import subprocess

from ring import Node, reserve_port
from servers import need

# Only the user, the paths and the ports differ from the defaults.
CONFIGURATION = '''
user root; # Only if it starts as root: its workers must reach the folder for large bodies.
daemon off;
pid nginx.pid;
events {}
http {
  access_log off;
  client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
  upstream localhost { %s }
  server {
    listen 127.0.0.1:%d;
    location / { proxy_pass https://localhost; }
  }
}
'''


class Proxy(Node):
    def __init__(self, ring, nodes):
        self.http_port = reserve_port(ring.resources)
        servers = ' '.join(f'server 127.0.0.1:{node.http_port};' for node in nodes)
        (ring.work / 'nginx.conf').write_text(CONFIGURATION % (servers, self.http_port))
        process = subprocess.Popen([need('nginx', 'nginx'), '-p', ring.work, '-c', 'nginx.conf', '-e', 'nginx.log'])
        ring.resources.callback(process.wait)
        ring.resources.callback(process.terminate)

    def connect(self):
        return http.client.HTTPConnection('127.0.0.1', self.http_port, timeout=120)
