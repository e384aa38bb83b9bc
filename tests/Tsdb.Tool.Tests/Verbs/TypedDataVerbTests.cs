using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

/// <summary>The offline verbs on a data directory with strings, wide integers and a schema catalog.</summary>
public sealed class TypedDataVerbTests
{
    [Test]
    public async Task RestoredBackup_IsIntactAndShowsItsValuesAndFields()
    {
        using var directory = new TemporaryDirectory();
        await using (TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory["data"]))
        {
            database.WriteLineProtocol("m s=\"flushed\" 1"u8);
            await database.CompactAsync();
            database.WriteLineProtocol("m s=\"a\tb\",u=18446744073709551615u 2"u8);
        }

        Assert.That(await BackupVerb.Create().Parse([directory["data"], directory["backups"]]).InvokeAsync(), Is.Zero);
        Assert.That(await RestoreVerb.Create().Parse([directory["backups"], directory["copy"]]).InvokeAsync(), Is.Zero);

        var console = new TextConsole();
        Assert.That(await VerifyVerb.RunAsync(directory["copy"], readsSamples: true, console.Console, CancellationToken.None), Is.Zero, console.Text);
        Assert.That(InspectWalVerb.Run(directory["copy"], showsSamples: true, console.Console), Is.Zero, console.Text);
        Assert.That(InspectSchemaVerb.Run(directory["copy"], console.Console), Is.Zero, console.Text);
        RepairVerb.Run(directory["copy"], console.Console, CancellationToken.None);
        Assert.That(console.Rows, Has.Some.Contains("|\"a\\tb\"|").And.Some.Contains("|18446744073709551615u|"), console.Text);
        Assert.That(console.Rows, Has.Some.EndsWith("|field|\"m\" \"u\"|Unsigned64; owns its metric name"), console.Text);
        Assert.That(console.Text, Does.Contain("No corrupt blocks found."));

        SmallDatabase.Flip(Path.Combine(directory["copy"], "SCHEMA"), 30);
        var corrupt = new TextConsole();
        Assert.That(await VerifyVerb.RunAsync(directory["copy"], readsSamples: false, corrupt.Console, CancellationToken.None), Is.EqualTo(1));
        Assert.That(corrupt.Text, Does.Contain("SCHEMA is corrupt at byte 16"));
        Assert.That(InspectSchemaVerb.Run(directory["copy"], corrupt.Console), Is.EqualTo(1));
    }
}
