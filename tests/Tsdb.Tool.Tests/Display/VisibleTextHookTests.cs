using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Tests.Inspecting;

namespace Tsdb.Tool.Tests.Display;

/// <summary>Control characters are escaped in all console output: plain text, markup and tables.</summary>
public sealed class VisibleTextHookTests
{
    private const string Hostile = "\u001b]0;title\a[red]";

    [Test]
    public void Write_UntrustedText_EscapesControlCharacters()
    {
        var console = new TextConsole();
        console.Console.Pipeline.Attach(new VisibleTextHook());

        console.Console.WriteLine(Hostile);
        console.Console.MarkupLineInterpolated($"[yellow]{Hostile}[/]");
        var table = new Table();
        table.AddColumn("name");
        table.AddTextRow(Style.Plain, Hostile);
        console.Console.Write(table);

        Assert.That(console.Text.Where(char.IsControl).Distinct(), Is.EqualTo(new[] { '\n' }));
        Assert.That(console.Text.Split(@"\x1b]0;title\x07[red]"), Has.Length.EqualTo(4));
        Assert.That(
            console.Text.Split('\n').Where(line => line.Contains('│', StringComparison.Ordinal)).Select(line => line.Length).Distinct().Count(),
            Is.EqualTo(1),
            "column widths match the escaped text");
    }
}
