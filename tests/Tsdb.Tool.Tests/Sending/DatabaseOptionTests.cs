using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Sending;

/// <summary><c>--db</c> of an import or export works in every format, as the parameter <c>db</c> does.</summary>
public sealed class DatabaseOptionTests
{
    [Test]
    public async Task ImportOfADump_AndExportsInEveryFormat_UseOnlyThatDatabase()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["dump.lp"], "# CONTEXT-DATABASE:other\nroom celsius=21.5,state=\"warm\" 1713009600000000000\n");
        await File.WriteAllTextAsync(directory["shop.lp"], "sale euros=7,item=\"tea\" 1713009600000000000\n");
        Assert.That(await ImportVerb.Create().Parse([directory["dump.lp"], "--db", "home", "--data-dir", directory["data"]]).InvokeAsync(), Is.Zero);
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"]);
        string url = $"{server.Client.BaseAddress}";
        Assert.That(await ImportVerb.Create().Parse([directory["shop.lp"], directory["dump.lp"], "--db", "shop", "--to", url]).InvokeAsync(), Is.Zero);

        Assert.That(await server.Client.GetStringAsync("/query?q=SHOW DATABASES"), Does.Contain("home").And.Contain("shop").And.Not.Contain("other"));
        foreach (string name in (string[])["home.csv", "home.jsonl"])
        {
            Assert.That(await ExportVerb.Create().Parse([directory[name], "--db", "home", "--server", url]).InvokeAsync(), Is.Zero);
            Assert.That(await File.ReadAllTextAsync(directory[name]), Does.Contain("21.5").And.Contain("warm").And.Not.Contain("shop").And.Not.Contain("sale"));
        }
    }
}
