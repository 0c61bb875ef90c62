"""A node starts with its clock a day behind, in a ring whose seeds are host names, and the clock is corrected."""
from clocks import fake_clocks, set_clock
from ring import await_true


def use_host_names(ring):
    """Makes the settings those that 'kringle init' writes for three machines."""
    hosts = ring.work / 'hosts'
    hosts.write_text(f'127.0.0.1 localhost {" ".join(node.name for node in ring.nodes)}\n')
    for node in ring.nodes:
        node.environment['JAVA_TOOL_OPTIONS'] = f'-Djdk.net.hosts.file={hosts}'
        file = node.data / 'kringle.conf'
        settings = file.read_text()
        for each in ring.nodes:
            settings = settings.replace(f'"127.0.0.1:{each.listen_port}"', f'"{each.name}:{each.listen_port}"')
        file.write_text(settings)


def run(ring):
    fake_clocks(ring)
    use_host_names(ring)
    late, *others = ring.nodes

    def is_healthy():
        return all(ring.send('GET', '/healthz', node=node).json()['status'] == 'ok' for node in ring.nodes)

    # The first start: the ring waits for its third node.
    set_clock(late, '-1d')
    for node in ring.nodes:
        node.launch()
    await_true(lambda: 'correct the clocks' in late.log.read_text(), 'the log names the clock')
    set_clock(late, '+0')
    ring.within(30, is_healthy, 'the ring has formed')

    ring.start()
    late.kill()
    set_clock(late, '-1d')
    late.launch()
    await_true(lambda: ring.findings('seed-refuses', others[0]), 'the status names the refusal')
    set_clock(late, '+0')
    ring.within(30, is_healthy, 'no node has a problem or needs action')
