using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>The setting named in a limit error exists, and controls that limit.</summary>
public sealed class LineLimitSettingTests
{
    private static readonly (string Key, string Small, string Line)[] Limits =
    [
        (WriteSettings.MaxLineBytes.Key, "1KiB", $"m,{Labels(30)} value=1"),
        (WriteSettings.MaxLabels.Key, "30", $"m,{Labels(30)} value=1"),
        (WriteSettings.MaxLabelNameBytes.Key, "16", $"m,{new string('n', 17)}=v value=1"),
        (WriteSettings.MaxLabelValueBytes.Key, "16", $"m,n={new string('v', 17)} value=1"),
        (WriteSettings.MaxStringBytes.Key, "16", $"m s=\"{new string('s', 17)}\""),
    ];

    [TestCaseSource(nameof(Limits))]
    public async Task Post_LineExceedsLimit_ErrorNamesSetting((string Key, string Small, string Line) limit)
    {
        await using RunningServer server = await RunningServer.StartAsync((limit.Key, limit.Small));
        Response response = await server.WriteAsync("/write", limit.Line);
        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(limit.Key, Is.EqualTo($"Write:{NamedSetting(response.Text)}"));
    }

    [TestCaseSource(nameof(Limits))]
    public async Task Post_LineWithinTheDefault_IsWritten((string Key, string Small, string Line) limit)
    {
        await using RunningServer server = await RunningServer.StartAsync();
        Assert.That((await server.WriteAsync("/write", limit.Line)).Status, Is.EqualTo(204));
    }

    [Test]
    public async Task Post_MaximumLimits_AcceptLargestLine()
    {
        await using RunningServer server = await RunningServer.StartAsync(
            (WriteSettings.MaxLineBytes.Key, "4MiB"), (WriteSettings.MaxLabels.Key, "1024"), (WriteSettings.MaxLabelValueBytes.Key, "1MiB"));
        string value = new('v', 1 << 20);
        Assert.That((await server.WriteAsync("/write", $"large,a={value},b={value},c={value} value=1 1000000000")).Status, Is.EqualTo(204));
        Response query = await server.GetAsync("/api/v1/query?query=count(large)&time=1");
        Assert.That(query.Result, Does.Contain("\"1\""));
    }

    private static string Labels(int count) => string.Join(',', Enumerable.Range(0, count).Select(i => $"label{i}={new string('v', 40)}"));

    private static string NamedSetting(string text)
    {
        const string before = "(setting ";
        int start = text.IndexOf(before, StringComparison.Ordinal) + before.Length;
        return text[start..text.IndexOf(')', start)];
    }
}
