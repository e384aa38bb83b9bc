using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Browser.Tests;

/// <summary>What the page of another website can do with a server that has the default settings.</summary>
public sealed class ForeignPageTests : WebPageTest
{
    // Each of these returns what the page could read.
    private const string Reads = """
        async server => {
            const read = path => fetch(server + path).then(response => response.text());
            const listen = source => new Promise((resolve, reject) => {
                source.onmessage = message => { resolve(message.data); source.close(); };
                source.onerror = () => { reject(); source.close(); };
            });
            const attempts = [
                read('/api/v1/export?format=lp'),
                read('/api/v1/query?query=door_open'),
                read('/query?db=home&q=SELECT * FROM door'),
                read('/api/v3/query_sql?db=home&q=SELECT * FROM door'),
                read('/federate?match[]=door_open'),
                listen(new EventSource(server + '/api/v1/stream?query=door_open')),
                listen(new WebSocket(server.replace('http', 'ws') + '/api/v1/stream?query=door_open')),
            ];
            return Promise.all(attempts.map(attempt => attempt.catch(() => 'blocked')));
        }
        """;

    // A browser sends these without asking the server first.
    private const string Changes = """
        server => Promise.allSettled([
            fetch(server + '/write?db=home', { method: 'POST', mode: 'no-cors', body: 'door,room=visitor open=1' }),
            fetch(server + '/query?q=DROP DATABASE home', { method: 'POST', mode: 'no-cors' }),
            fetch(server + '/query?q=DROP DATABASE home', { mode: 'no-cors' }),
            fetch(server + '/query?q=CREATE DATABASE visitor', { mode: 'no-cors' }),
            fetch(server + '/api/v1/admin/tsdb/delete_series?match[]=door_open', { method: 'POST', mode: 'no-cors' }),
            fetch(server + '/api/v1/admin/tokens?name=visitor&allow=admin', { method: 'POST', mode: 'no-cors' }),
        ]).then(() => {})
        """;

    [Test]
    public async Task Page_OfAnotherOriginOrUnderAReboundName_ReadsAndChangesNothing()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"]);
        (await server.Client.PostAsync("/write?db=home", new StringContent("door,room=hall open=1"))).EnsureSuccessStatusCode();
        string own = $"http://{server.Client.BaseAddress!.Authority}";
        string rebound = $"http://{ForeignName}:{server.Client.BaseAddress.Port}";
        string otherSite = $"http://{ForeignName}:{SampleServer.Process.Client.BaseAddress!.Port}";
        string otherPort = $"http://{SampleServer.Process.Client.BaseAddress.Authority}";
        IPage page = await (await NewContext()).NewPageAsync();

        // The health endpoint stands in for the website's own page: it gives the script an origin, and has no content security policy.
        foreach ((string origin, string target) in ((string, string)[])[(otherSite, own), (otherPort, own), (rebound, rebound)])
        {
            await page.GotoAsync($"{origin}/-/healthy");
            Assert.That(await page.EvaluateAsync<string[]>(Reads, target), Has.Length.EqualTo(7).And.None.Contain("hall"), origin);
            await page.EvaluateAsync(Changes, target);
        }

        await page.GotoAsync($"{own}/-/healthy");
        Assert.That(await page.EvaluateAsync<string[]>(Reads, own), Has.All.Contain("hall").And.None.Contain("visitor"), "the server's own pages read");
        Assert.That(await server.Client.GetStringAsync("/query?q=SHOW DATABASES"), Does.Not.Contain("visitor"));
    }
}
