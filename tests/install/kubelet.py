"""A stand-in for the kubelet, for helm.sh: runs the init containers, command, probes and preStop hook of each scheduled pod in Linux namespaces.

The argument is the directory of the programs, unless images/TAG exists. The file hosts replaces cluster DNS. pods/NAME has the volumes, the log, and a script
exec. All pods have the directory shared as /shared. Those with the label network=ipv6 have no IPv4 address.
"""
import base64, itertools, json, os, re, shlex, signal, ssl, subprocess, sys, threading, time, urllib.request
from pathlib import Path

TLS = ssl._create_unverified_context()  # the kubelet's probes do not verify certificates either
IMAGE_ENV = {'HOME': '/home/app', 'PATH': '/programs:/usr/bin:/usr/sbin', 'TSDB__Listen': 'http://[::]:9201', 'TSDB__Otlp__Listen': '[::]:4317'}
numbers, addresses, started, deleted = itertools.count(2), {}, set(), set()


def api(path, method='GET', body=None):
    headers = {'Authorization': 'Bearer test', 'Content-Type': 'application/merge-patch+json' if method == 'PATCH' else 'application/json'}
    request = urllib.request.Request(f'https://127.0.0.1:6443/api/v1/namespaces/default/{path}', body and json.dumps(body).encode(), headers, method=method)
    return json.load(urllib.request.urlopen(request, context=TLS))


def data(kind, name):
    return {key: base64.b64decode(value).decode() if kind == 'secrets' else value for key, value in api(f'{kind}/{name}')['data'].items()}


def value_of(variable, pod):
    match variable.get('valueFrom'):
        case {'secretKeyRef': ref}: return data('secrets', ref['name'])[ref['key']]
        case {'configMapKeyRef': ref}: return data('configmaps', ref['name'])[ref['key']]
        case {'fieldRef': {'fieldPath': 'spec.nodeName'}}: return pod['spec']['nodeName']
        case {'fieldRef': {'fieldPath': 'metadata.name'}}: return pod['metadata']['name']
        case {'fieldRef': {'fieldPath': 'status.podIP'}}: return addresses[pod['metadata']['name']].split()[0]
        case {'fieldRef': {'fieldPath': path}}: return pod['metadata']['labels'][path.split("'")[1]]
    return variable['value']


def create_sandbox(pod, root, number, address):
    subprocess.run(['bash', '-ec', f'''
        mkdir -p {root}/{{etc,usr,dev,proc,programs,shared}}; ln -f hosts {root}/etc; ln -sf usr/{{bin,lib,lib64}} {root}; rm -rf {root}/tmp
        ip netns add pod{number}; ip link add pod{number} up master pods type veth peer name eth0 netns pod{number}
        ip -n pod{number} -batch - <<< $'link set lo up\\nlink set eth0 up\\naddress add {address}/24 dev eth0 {"nodad" * (":" in address)}' '''], check=True)
    for mount in pod['spec']['containers'][0]['volumeMounts']:
        directory = root / mount['mountPath'][1:]
        directory.mkdir(parents=True, exist_ok=True)
        files = {}
        match next(volume for volume in pod['spec']['volumes'] if volume['name'] == mount['name']):
            case {'configMap': source}: files = data('configmaps', source['name'])
            case {'secret': source}: files = data('secrets', source['secretName'])
            case _: directory.chmod(0o777)
        for key, text in files.items():
            (directory / key).write_text(text)
            (directory / key).chmod(source['defaultMode'])


def passes(container, probe, address, root):
    if 'exec' in container[probe]:
        return subprocess.run(['sh', root / 'exec', *container[probe]['exec']['command']], capture_output=True).returncode == 0
    address = f'[{address}]' if ':' in address else address
    get = container[probe]['httpGet']
    port = next(port['containerPort'] for port in container['ports'] if port['name'] == get['port'])
    try:
        return urllib.request.urlopen(f"{get['scheme']}://{address}:{port}{get['path']}", timeout=5, context=TLS).status == 200
    except OSError:
        return False


def start(pod, container, root, number, log):
    env = {key: value for key, value in os.environ.items() if key.startswith('DOTNET_')} | IMAGE_ENV
    expand = lambda text: re.sub(r'\$\((\w+)\)', lambda match: env[match[1]], text)
    for variable in container['env']:
        env[variable['name']] = expand(value_of(variable, pod))
    image = Path('images', container['image'].split(':')[1]).resolve()
    enter = f'''read -r pid _ < /proc/self/stat; echo $pid > {root}/pid; hostname {root.name}; mount --bind shared {root}/shared; cd {root}
        mount --rbind /usr usr; mount --rbind /dev dev; mount -t proc proc proc
        mount --bind {shlex.quote(str(image) if image.exists() else sys.argv[1])} programs
        exec chroot --userspec 1654:1654 . "$@"'''
    variables = shlex.join(f'{key}={value}' for key, value in env.items())
    (root / 'exec').write_text(f'exec env -i {variables} nsenter -t $(cat {root}/pid) -m -u -p -n -r -w -S 1654 -G 1654 "$@"')
    command = map(expand, container['command'] + container['args'])
    return subprocess.Popen(['ip', 'netns', 'exec', f'pod{number}', 'unshare', '-mupf', 'bash', '-ec', enter, '-', *command], env=env, stdout=log, stderr=log)


def run(pod, number):
    name, container = pod['metadata']['name'], pod['spec']['containers'][0]
    root, address = Path('pods', name), f'fd01::{number}' if pod['metadata']['labels'].get('network') == 'ipv6' else f'10.1.0.{number}'
    create_sandbox(pod, root, number, address)
    addresses[name] = f"{address} {name} {name}.{pod['spec']['subdomain']}.default.svc.cluster.local"
    log, process, was_ready = (root / 'log').open('a'), None, None
    os.fchown(log.fileno(), 1654, 1654)
    for step in pod['spec'].get('initContainers', []):
        while start(pod, step, root, number, log).wait() != 0:
            time.sleep(10)

    while pod['metadata']['uid'] not in deleted:
        if process is None or process.poll() is not None:
            time.sleep(10 if process else 0)
            process = start(pod, container, root, number, log)
        time.sleep(2)
        is_ready = all(passes(container, probe, address, root) for probe in ('startupProbe', 'livenessProbe', 'readinessProbe'))
        if is_ready != was_ready:
            api(f'pods/{name}/status', 'PATCH', {'status': {'phase': 'Running', 'conditions': [{'type': 'Ready', 'status': str(is_ready)}]}})
            was_ready = is_ready

    if 'lifecycle' in container:
        subprocess.run(['nice', 'sh', root / 'exec', *container['lifecycle']['preStop']['exec']['command']])  # all pods share this machine's CPUs
    if process and process.poll() is None:
        os.kill(int((root / 'pid').read_text()), signal.SIGTERM)
        print(name, 'exited with', process.wait(), flush=True)
    del addresses[name]
    subprocess.run(['ip', 'netns', 'delete', f'pod{number}'], check=True)
    api(f'pods/{name}', 'DELETE', {'gracePeriodSeconds': 0})


hosts = os.open('hosts', os.O_CREAT | os.O_WRONLY, 0o644)
while True:
    for pod in api('pods')['items']:
        uid = pod['metadata']['uid']
        if 'deletionTimestamp' in pod['metadata']:
            deleted.add(uid)
        if 'nodeName' in pod['spec'] and uid not in started:
            started.add(uid)
            threading.Thread(target=run, args=(pod, next(numbers))).start()
    services = [f"10.1.0.1 {service['metadata']['name']}.default.svc.cluster.local" for service in api('services')['items']]
    os.pwrite(hosts, '\n'.join([*addresses.values(), *services]).ljust(4096, '\n').encode(), 0)  # never truncated
    time.sleep(1)
