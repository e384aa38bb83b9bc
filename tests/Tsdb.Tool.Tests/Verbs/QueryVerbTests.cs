using System.Globalization;
using System.Net;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

public sealed class QueryVerbTests
{
    [TestCase("1h", "3600")]
    [TestCase("5m", null)]
    [TestCase(null, "720")]
    public async Task Invoke_RangeWithLongStep_SetsLookbackToStep(string? step, string? lookback)
    {
        string[] stepOption = step is null ? [] : ["--step", step];
        Dictionary<string, string> form = await QueryAsync(["m", "--start", "1700000000", "--end", "1700043200", .. stepOption]);

        Assert.That(form.GetValueOrDefault("lookback_delta"), Is.EqualTo(lookback));
        Assert.That(form["end"], Is.EqualTo("1700043200"));
    }

    [Test]
    public async Task Invoke_PromQLWithDatabase_SendsIt() => Assert.That((await QueryAsync(["m", "--db", "home"]))["db"], Is.EqualTo("home"));

    // Runs the verb against a stub server that returns an empty result, and returns the form fields of the request.
    private static async Task<Dictionary<string, string>> QueryAsync(string[] arguments)
    {
        string address = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{PeerProcess.FreePort()}/");
        using var server = new HttpListener();
        server.Prefixes.Add(address);
        server.Start();
        Task<int> running = QueryVerb.Create().Parse([.. arguments, "--server", address]).InvokeAsync();
        HttpListenerContext context = await server.GetContextAsync();
        using var reader = new StreamReader(context.Request.InputStream);
        string form = await reader.ReadToEndAsync();
        context.Response.Close("""{"status":"success","data":{"resultType":"matrix","result":[]}}"""u8.ToArray(), willBlock: false);

        Assert.That(await running, Is.Zero);
        return form.Split('&').Select(field => field.Split('=')).ToDictionary(field => field[0], field => Uri.UnescapeDataString(field[1]));
    }
}
