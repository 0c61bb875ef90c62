"""Distributes a file with libtorrent on loopback, and prints the elapsed and the CPU seconds.

Arguments: FILE default|super-seeding PIECE_SIZE RECEIVERS BYTES_PER_SECOND (0 for no limit).
"""
import os
import sys
import tempfile
import time

try:
    import libtorrent as lt
except ImportError:
    sys.exit('python3-libtorrent is not installed')

source, mode = sys.argv[1:3]
piece_size, receivers, rate = map(int, sys.argv[3:])


def start(directory):
    session = lt.session({
        'listen_interfaces': '127.0.0.1:0', 'allow_multiple_connections_per_ip': True,
        'enable_dht': False, 'enable_lsd': False, 'enable_upnp': False, 'enable_natpmp': False,
        'enable_incoming_utp': False, 'enable_outgoing_utp': False, 'unchoke_slots_limit': -1,
        'upload_rate_limit': rate, 'download_rate_limit': rate})
    # Local peers are exempt from rate limits unless they belong to the global peer class.
    everyone = lt.ip_filter()
    everyone.add_rule('0.0.0.0', '255.255.255.255', 1 << lt.session.global_peer_class_id)
    session.set_peer_class_filter(everyone)
    return session, session.add_torrent({'ti': lt.torrent_info(metadata), 'save_path': directory, 'flags': 0})


def wait_until(condition):
    deadline = time.monotonic() + 20 + 3 * os.path.getsize(source) / (rate or 50e6)
    while not condition():
        if time.monotonic() > deadline:
            sys.exit(f'libtorrent ({mode}) did not finish in time')
        time.sleep(0.02)


files = lt.file_storage()
lt.add_files(files, source)
torrent = lt.create_torrent(files, piece_size, lt.create_torrent.v1_only)
lt.set_piece_hashes(torrent, os.path.dirname(source))
metadata = torrent.generate()

with tempfile.TemporaryDirectory(dir=os.path.dirname(source)) as targets:
    peers = [start(os.path.dirname(source))] + [start(f'{targets}/{n}') for n in range(receivers)]
    ready = (lt.torrent_status.downloading, lt.torrent_status.seeding)
    wait_until(lambda: all(handle.status().state in ready for _, handle in peers))
    if mode == 'super-seeding':
        peers[0][1].set_flags(lt.torrent_flags.super_seeding)
    for n, (_, handle) in enumerate(peers):
        for session, _ in peers[:n]:
            handle.connect_peer(('127.0.0.1', session.listen_port()))
    # libtorrent connects only on its next tick, which is not held against it.
    wait_until(lambda: peers[0][1].status().total_payload_upload > 0)
    began, cpu = time.monotonic(), time.process_time()
    wait_until(lambda: all(handle.status().is_seeding for _, handle in peers))
    print(time.monotonic() - began, time.process_time() - cpu)
