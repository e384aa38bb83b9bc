using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Tests.Transport;

public sealed class UnloggedRequestsTests
{
    [TestCase("Microsoft", "Warning", false)]
    [TestCase("Microsoft", "Information", true)]
    [TestCase("Microsoft.AspNetCore", "Information", true)]
    [TestCase("Microsoft.AspNetCore.Hosting.Diagnostics", "Debug", true)]
    [TestCase("Microsoft.AspNetCore.Hosting.Diagnostics", "Error", false)]
    [TestCase("Tsdb", "Trace", false)]
    public void DisableHostDiagnostics_KeepsLoggerOnlyIfRequestLoggingIsEnabled(string category, string level, bool isOn)
    {
        var settings = new Dictionary<string, string?>
        {
            ["LogLevel:Default"] = "Information",
            ["LogLevel:Microsoft"] = "Warning",
            [$"LogLevel:{category}"] = level,
        };
        using ServiceProvider services = new ServiceCollection()
            .AddLogging(logging => logging.AddConfiguration(new ConfigurationBuilder().AddInMemoryCollection(settings).Build()).AddConsole())
            .PostConfigure<LoggerFilterOptions>(UnloggedRequests.DisableHostDiagnostics)
            .BuildServiceProvider();

        ILogger log = services.GetRequiredService<ILoggerFactory>().CreateLogger(UnloggedRequests.Category);

        Assert.That((log.IsEnabled(LogLevel.Critical), log.IsEnabled(LogLevel.Information)), Is.EqualTo((isOn, isOn)));
    }
}
