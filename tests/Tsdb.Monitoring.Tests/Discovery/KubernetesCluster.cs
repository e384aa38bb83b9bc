using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Tsdb.Monitoring.Tests.Http;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Monitoring.Tests.Discovery;

/// <summary>A real kube-apiserver and etcd on loopback. Nothing runs its pods.</summary>
internal sealed class KubernetesCluster : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly ClientBench _host = new();
    private readonly List<PeerProcess> _processes = [];
    private readonly X509Certificate2 _authority = TestCertificates.Create("ca");
    private readonly HttpMessageInvoker _client;

    public KubernetesCluster()
    {
        _host.Write("ca", Authority);
        _client = _host.Client("{bearer_token: admin, tls_config: {ca_file: ca}}");
    }

    public int Port { get; } = PeerProcess.FreePort();

    public string Url => $"https://127.0.0.1:{Port}";

    /// <summary>The PEM certificate that the server's is signed with.</summary>
    public string Authority => _authority.ExportCertificatePem();

    public static string Find(string program) => PeerProcess.TryFind(program, out string? path) ? path
        : throw new IgnoreException($"{program} was not found on the PATH or in TSDB_PEERS_DIR. See tests/reference/projects.md to install it.");

    /// <summary>Writes a file, and returns its path.</summary>
    public string Write(string name, string text)
    {
        File.WriteAllText(_directory[name], text);
        return _directory[name];
    }

    /// <summary>Starts the servers. The token <c>admin</c> may do anything, and <c>guest</c> nothing.</summary>
    public async Task StartAsync()
    {
        (string etcd, string apiServer, int port) = (Find("etcd"), Find("kube-apiserver"), PeerProcess.FreePortPair());
        (string clients, string peers) = ($"http://127.0.0.1:{port}", $"http://127.0.0.1:{port + 1}");
        _processes.Add(await PeerProcess.StartAsync(
            etcd, port, "/health", $"--data-dir={_directory["etcd"]}", $"--listen-client-urls={clients}", $"--advertise-client-urls={clients}",
            $"--listen-peer-urls={peers}", $"--initial-advertise-peer-urls={peers}", $"--initial-cluster=default={peers}"));
        X509Certificate2 certificate = TestCertificates.Create("127.0.0.1", _authority);
        (string pem, string key) = (Write("server.pem", certificate.ExportCertificatePem()), Write("key.pem", TestCertificates.KeyOf(certificate)));

        // PeerProcess probes only plain HTTP, so it is given etcd's port, and the real wait follows.
        _processes.Add(await PeerProcess.StartAsync(
            apiServer, port, "/health", $"--etcd-servers={clients}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", $"--secure-port={Port}",
            "--endpoint-reconciler-type=none", $"--tls-cert-file={pem}", $"--tls-private-key-file={key}",
            $"--service-account-key-file={pem}", $"--service-account-signing-key-file={key}", $"--service-account-issuer={Url}",
            $"--token-auth-file={Write("tokens.csv", "admin,admin,1,system:masters\nguest,guest,2\n")}", "--authorization-mode=RBAC",
            "--disable-admission-plugins=ServiceAccount", "--service-cluster-ip-range=203.0.113.0/24"));
        await Eventually.HoldsAsync(
            async () => _processes[1].Output.Contains("command failed", StringComparison.Ordinal) ? throw new IOException(_processes[1].Output)
                : await ClientBench.GetAsync(_client, $"{Url}/readyz") is "200"
                    && await ClientBench.GetAsync(_client, $"{Url}/api/v1/namespaces/default/services/kubernetes") is "200",
            Eventually.MaxWait, () => _processes[1].Output);
    }

    /// <summary>Creates objects, each at its <c>path</c>. A status is a separate request, as from a kubelet.</summary>
    public async Task CreateAsync(JsonArray objects)
    {
        foreach (JsonObject item in objects.Select(item => item!.AsObject()))
        {
            item.Remove("path", out JsonNode? path);
            await SendAsync(HttpMethod.Post, $"{path}", item.ToJsonString());
            if (item["status"] is { } status)
            {
                await SendAsync(HttpMethod.Patch, $"{path}/{item["metadata"]!["name"]}/status", $$"""{"status": {{status}}}""");
            }
        }
    }

    /// <summary>Sends a request that must succeed, and returns the response's body.</summary>
    public async Task<string> SendAsync(HttpMethod method, string path, string? json = null)
    {
        string type = method == HttpMethod.Patch ? "application/merge-patch+json" : "application/json";
        using var request = new HttpRequestMessage(method, $"{Url}/{path}") { Content = json is null ? null : new StringContent(json, null, type) };
        using HttpResponseMessage response = await _client.SendAsync(request, CancellationToken.None);
        string body = await response.Content.ReadAsStringAsync();
        Assert.That((response.IsSuccessStatusCode, response.Version.Major), Is.EqualTo((true, 2)), $"{path}: {body}");
        return body;
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        foreach (PeerProcess process in _processes)
        {
            await process.DisposeAsync();
        }

        _host.Dispose();
        _directory.Dispose();
    }
}
