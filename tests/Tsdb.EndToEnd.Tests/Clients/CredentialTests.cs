using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Grpc.Core;
using InfluxDB.Client;
using InfluxDB3.Client.Config;
using InfluxDB3.Client.Query;
using InfluxDB3.Client.Write;
using Tsdb.Client;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>
/// Each client writes to a tenant over TLS, and sends its access token as its own documentation describes. The server is set up with the CLI.
/// </summary>
public sealed class CredentialTests
{
    private readonly TemporaryDirectory _directory = new();
    private ServerProcess _server = null!;
    private int _port;
    private int _grpcPort;
    private string _adminToken = "";
    private string _secret = null!;

    private string Address => $"https://127.0.0.1:{_port}";

    private string CleartextAddress => _server.Client.BaseAddress!.GetLeftPart(UriPartial.Authority);

    private string Certificate => _directory["tsdb.crt"];

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        await RunToolAsync("certificate");
        (_port, _grpcPort) = (PeerProcess.FreePort(), PeerProcess.FreePortPair());
        _server = await ServerProcess.StartAsync(
            _directory["data"], "--listen", Address, "--otlp-listen", $"https://127.0.0.1:{_grpcPort}",
            "--tls-certificate", Certificate, "--tls-key", _directory["tsdb.key"]);
        _adminToken = (await RunAdminAsync("token", "create", "boss", "--allow", "read,write,admin")).Split('\n')[0].Trim();
        _secret = (await RunAdminAsync("token", "create", "agents", "--allow", "read,write", "--tenant", "shop")).Trim();
        _server.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", _adminToken);
        _server.Client.DefaultRequestHeaders.Add("X-Scope-OrgID", "shop");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Tool_TenantCommands_CreateImportListAndDelete()
    {
        await File.WriteAllTextAsync(_directory["lab.lp"], "a value=1\nb value=2\n");
        await RunAdminAsync("tenant", "create", "lab", "--series", "5000");
        await RunToolAsync("import", "lab.lp", "--again", "--to", $"{_server.Client.BaseAddress}", "--token", _adminToken, "--tenant", "lab");

        JsonElement lab = JsonElement.Parse(await RunAdminAsync("tenant", "list", "--json"))[1];
        await RunAdminAsync("tenant", "delete", "lab");

        Assert.That($"{lab.GetProperty("limits").GetProperty("series")} {lab.GetProperty("usage").GetProperty("samples")}", Is.EqualTo("5000 2"));
        Assert.That(await RunAdminAsync("tenant", "list"), Does.Contain("shop").And.Not.Contain("lab"));
    }

    [Test]
    public async Task Write_PrometheusAndVmagent_IsAccepted()
    {
        ClientProgram.Require("prometheus", "vmagent");
        int port = PeerProcess.FreePort();
        string scrape = $$"""scrape_configs: [{ job_name: self, scrape_interval: 1s, static_configs: [{ targets: ['127.0.0.1:{{port}}'] }] }]""";
        await File.WriteAllTextAsync(_directory["vmagent.yml"], scrape);
        await File.WriteAllTextAsync(_directory["prometheus.yml"], $$"""
            {{scrape}}
            remote_write:
            - url: {{Address}}/api/v1/write
              authorization: { credentials: {{_secret}} }
              tls_config: { ca_file: '{{Certificate}}' }
              queue_config: { batch_send_deadline: 1s }
            """);
        await using PeerProcess prometheus = await PeerProcess.StartAsync(
            ClientProgram.PathOf("prometheus"), port, "/-/ready",
            $"--config.file={_directory["prometheus.yml"]}", $"--storage.tsdb.path={_directory["prometheus"]}", $"--web.listen-address=127.0.0.1:{port}");
        int agentPort = PeerProcess.FreePort();
        await using PeerProcess vmagent = await PeerProcess.StartAsync(
            ClientProgram.PathOf("vmagent"), agentPort, "/health", $"-httpListenAddr=127.0.0.1:{agentPort}", $"-promscrape.config={_directory["vmagent.yml"]}",
            $"-remoteWrite.url={Address}/api/v1/write", $"-remoteWrite.bearerToken={_secret}", $"-remoteWrite.tlsCAFile={Certificate}",
            $"-remoteWrite.tmpDataPath={_directory["vmagent"]}", "-remoteWrite.label=by=vmagent");

        await Eventually.HoldsAsync(async () => await CountAsync("up") == 2, Eventually.MaxWait, () => prometheus.Output + vmagent.Output);
    }

    [Test]
    public async Task Write_InfluxCli_IsAccepted()
    {
        ClientProgram.Require("influx", "env");
        string output = await RunWithCaAsync(
            ClientProgram.PathOf("influx"), "-ssl", "-host", "127.0.0.1", "-port", $"{_port}", "-username", "any", "-password", _secret,
            "-database", "till", "-execute", "INSERT by_influx value=1");

        Assert.That(await CountAsync("by_influx"), Is.EqualTo(1), output);
    }

    [TestCase("grpc")]
    [TestCase("http/protobuf")]
    [Platform("Linux", Reason = ".NET reads CA certificates from SSL_CERT_FILE only on Linux.")]
    public async Task Write_OpenTelemetrySdk_IsAccepted(string protocol)
    {
        double before = await CountAsync("shop_orders_total");

        string output = await RunWithCaAsync(
            $"OTEL_EXPORTER_OTLP_PROTOCOL={protocol}", $"OTEL_EXPORTER_OTLP_ENDPOINT=https://127.0.0.1:{(protocol == "grpc" ? _grpcPort : _port)}",
            $"OTEL_EXPORTER_OTLP_HEADERS=Authorization=Bearer {_secret}",
            "dotnet", RepositoryPaths.ProgramOf("tools/OpenTelemetrySample", "OpenTelemetrySample.dll"));

        Assert.That(await CountAsync("shop_orders_total"), Is.EqualTo(before + 1), output);
    }

    [Test]
    public async Task Write_InfluxDbPackage_IsAccepted()
    {
        using var client = new InfluxDBClient(new InfluxDBClientOptions(Address)
        {
            Token = _secret,
            Timeout = Eventually.MaxWait,
            VerifySslCallback = (_, presented, _, _) => IsServerCertificate(presented),
        });

        await client.GetWriteApiAsync().WriteRecordAsync("by_package value=1", bucket: "till", org: "any");

        Assert.That(await CountAsync("by_package"), Is.EqualTo(1));
    }

    [Test]
    public async Task Query_InfluxDb3Package_ReadsWhatItWrote([Values] bool usesTls)
    {
        using InfluxDB3.Client.InfluxDBClient client = Connect(_secret), admin = Connect(_adminToken), stranger = Connect("wrong");
        string query = $"SELECT * FROM dotnet WHERE tls = '{usesTls}'";
        await client.WriteRecordAsync($"dotnet,tls={usesTls} f=1.5,i=-9007199254740993i,u=9007199254740993u,b=t,s=\"é\" 1700000000123456700");

        PointDataValues point = await client.QueryPoints($"{query} AND f > $f", QueryType.InfluxQL, namedParameters: new() { ["f"] = 1 }).SingleAsync();

        Assert.That($"{point.GetMeasurement()} {point.GetTag("tls")} {point.GetTimestamp()}", Is.EqualTo($"dotnet {usesTls} 1700000000123456700"));
        Assert.That(
            (point.GetField("f"), point.GetField("i"), point.GetField("u"), point.GetField("b"), point.GetField("s")),
            Is.EqualTo(((object)1.5, (object)-9007199254740993, (object)9007199254740993UL, (object)true, (object)"é")));
        Assert.That(await client.Query($"{query} AND f > 9", QueryType.InfluxQL).CountAsync(), Is.Zero);
        Assert.That(await admin.Query(query, QueryType.InfluxQL, headers: new() { ["X-Scope-OrgID"] = "shop" }).CountAsync(), Is.EqualTo(1));
        Assert.That((await FailureAsync(admin, QueryType.InfluxQL)).StatusCode, Is.EqualTo(StatusCode.NotFound));
        Assert.That((await FailureAsync(stranger, QueryType.InfluxQL)).StatusCode, Is.EqualTo(StatusCode.Unauthenticated));

        // SQL is the client's default.
        PointDataValues row = await client.QueryPoints($"{query} AND f > $f", namedParameters: new() { ["f"] = 1 }).SingleAsync();
        Assert.That(row.AsPoint("dotnet").ToLineProtocol(), Is.EqualTo(point.AsPoint().ToLineProtocol()));
        Assert.That(await client.Query($"SELECT count(*), avg(f), max(s) FROM ({query})").SingleAsync(), Is.EqualTo(new object[] { 1L, 1.5, "é" }));
        Assert.That((await FailureAsync(admin, QueryType.SQL)).StatusCode, Is.EqualTo(StatusCode.NotFound));

        InfluxDB3.Client.InfluxDBClient Connect(string token) => new(
            new ClientConfig { Host = usesTls ? Address : CleartextAddress, Token = token, Database = "till", SslRootsFilePath = Certificate });

        Task<RpcException> FailureAsync(InfluxDB3.Client.InfluxDBClient caller, QueryType type) =>
            Api.ClientTests.CatchAsync<RpcException>(caller.Query(query, type).CountAsync().AsTask());
    }

    [Test]
    public async Task Query_InfluxDb3ForNode_ReadsWhatItWrote()
    {
        ClientProgram.Require("node", "npm", "env");
        using var directory = new TemporaryDirectory();
        await ClientProgram.InstallNodeAsync("Influx3Node", directory.Path);
        string[] command =
        [
            $"NODE_EXTRA_CA_CERTS={Certificate}", $"GRPC_DEFAULT_SSL_ROOTS_FILE_PATH={Certificate}",
            ClientProgram.PathOf("node"), "--no-deprecation", "program.mjs", _secret, _adminToken,
        ];

        // Its gRPC library sends the host as the TLS server name, and Node.js refuses an IP address there.
        Assert.That(await ClientProgram.RunAsync(directory.Path, "env", [.. command, CleartextAddress, $"https://localhost:{_port}"]), Is.EqualTo((0, "")));
    }

    [Test]
    public async Task Query_PyArrow_ReadsWhatItWrote()
    {
        ClientProgram.Require("pyarrow-python");
        string program = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.EndToEnd.Tests", "Clients", "flight_program.py");
        string[] arguments = [program, Certificate, _secret, _adminToken, CleartextAddress, Address];

        Assert.That(await ClientProgram.RunAsync(_directory.Path, ClientProgram.PathOf("pyarrow-python"), arguments), Is.EqualTo((0, "")));
    }

    [Test]
    public async Task TsdbClient_TokenAndTenant_SelectTheData()
    {
        string endpoint = $"Endpoint={_server.Client.BaseAddress}";
        await using var agent = new TsdbClient($"{endpoint};Token={_secret}");
        agent.Write("client_sold", 3);
        await agent.SyncAsync();

        await using TsdbClient shop = new($"{endpoint};Token={_adminToken};Tenant=shop"), other = new($"{endpoint};Token={_adminToken}");
        await using var tokenless = new TsdbClient(endpoint);
        Assert.That((await shop.QueryAsync("client_sold")).Series.Single().Value, Is.EqualTo(3));
        Assert.That((await other.QueryAsync("client_sold")).Series, Is.Empty);
        Assert.That((int)(await Api.ClientTests.CatchAsync<TsdbRequestException>(tokenless.QueryAsync("1"))).StatusCode, Is.EqualTo(401));
        Assert.That((int)(await Api.ClientTests.CatchAsync<TsdbRequestException>(agent.DeleteAsync("client_sold"))).StatusCode, Is.EqualTo(403));
    }

    [TestCase("/write?db=telegraf", "Basic")]
    [TestCase("/api/v2/write?bucket=telegraf&org=any", "Token")]
    public async Task Write_TelegrafRequest_IsAccepted(string path, string scheme)
    {
        using var body = new MemoryStream();
        using (var gzip = new GZipStream(body, CompressionLevel.Fastest))
        {
            gzip.Write(System.Text.Encoding.UTF8.GetBytes($"by_{scheme} value=1\n"));
        }

        using var client = new HttpClient(
            new SocketsHttpHandler { SslOptions = { RemoteCertificateValidationCallback = (_, presented, _, _) => IsServerCertificate(presented) } });
        client.DefaultRequestHeaders.Authorization =
            new(scheme, scheme == "Token" ? _secret : Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"telegraf:{_secret}")));
        using var content = new ByteArrayContent(body.ToArray()) { Headers = { ContentEncoding = { "gzip" } } };

        using HttpResponseMessage response = await client.PostAsync(Address + path, content);

        Assert.That((response.StatusCode, await CountAsync($"by_{scheme}")), Is.EqualTo((HttpStatusCode.NoContent, 1d)));
    }

    private bool IsServerCertificate(X509Certificate? presented)
    {
        using X509Certificate2 expected = X509CertificateLoader.LoadCertificateFromFile(Certificate);
        return expected.Equals(presented);
    }

    private Task<double> CountAsync(string metric) =>
        _server.QueryNumberAsync($"count(last_over_time({metric}[1h])) or vector(0)", TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1);

    private async Task<string> RunWithCaAsync(params string[] command) =>
        (await ClientProgram.RunAsync(_directory.Path, "env", [$"SSL_CERT_FILE={Certificate}", .. command])).Output;

    private Task<string> RunAdminAsync(params string[] arguments) =>
        RunToolAsync([.. arguments, "--server", $"{_server.Client.BaseAddress}", "--token", _adminToken]);

    private Task<string> RunToolAsync(params string[] arguments) =>
        DotnetCommand.RunAsync(_directory.Path, [RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. arguments]);
}
