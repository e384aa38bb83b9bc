using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tests.Configuration;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Transport;

/// <summary>Listeners in Kestrel's own configuration cannot bypass the AllowAnonymous check.</summary>
public sealed class ConfiguredEndpointsTests
{
    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void SetUp() => _directory = new TemporaryDirectory();

    [TearDown]
    public void TearDown() => _directory.Dispose();

    [TestCase("http://*:9202")]
    [TestCase("http://0.0.0.0:9202")]
    [TestCase("http://[::]:9202")]
    [TestCase("http://192.0.2.1:9202")]
    [TestCase("http://tsdb.example:9202")]
    public void Create_NonLoopbackEndpoint_IsRejected(string url) => Assert.That(
        () => Create("""{"Kestrel":{"Endpoints":{"Open":{"Url":"URL"}}}}""".Replace("URL", url, StringComparison.Ordinal)),
        Throws.TypeOf<SettingException>().With.Message.Contains($"Kestrel:Endpoints:Open:Url is {url}").And.Message.Contains("--allow-anonymous"));

    [Test]
    public async Task Start_LoopbackEndpoint_IsOpenedInAdditionToListen()
    {
        await using WebApplication application = Create("""{"Kestrel":{"Endpoints":{"More":{"Url":"http://127.0.0.1:0"}}}}""");
        await application.StartAsync();

        Assert.That(application.Urls, Has.Count.EqualTo(2));
        await application.StopAsync();
    }

    [Test]
    public async Task Start_HostingUrls_DoNotOverrideListen()
    {
        await using WebApplication application = Create("""{"preferHostingUrls":"true","urls":"http://localhost:1"}""");
        await application.StartAsync();

        Assert.That(application.Urls.Single(), Does.StartWith("http://127.0.0.1:"));
        await application.StopAsync();
    }

    private WebApplication Create(string configuration)
    {
        File.WriteAllText(_directory["config.json"], configuration);
        ServerOptions options = SettingTests.Read(("DataDirectory", _directory["data"]), ("Listen", "http://127.0.0.1:0"));
        return ServerApplication.Create(
            options, SettingFile.Read(_directory["config.json"]), services => services.AddLogging(logging => logging.ClearProviders()));
    }
}
