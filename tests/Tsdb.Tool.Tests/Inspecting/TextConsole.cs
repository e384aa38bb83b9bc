using System.Text;
using Spectre.Console;

namespace Tsdb.Tool.Tests.Inspecting;

/// <summary>A console that captures its output and is wide enough not to wrap lines.</summary>
internal sealed class TextConsole
{
    private const int Width = 1000;

    private readonly StringBuilder _text = new();

    public TextConsole()
    {
        Console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(new StringWriter(_text)), Ansi = AnsiSupport.No });
        Console.Profile.Width = Width;
    }

    public IAnsiConsole Console { get; }

    public string Text => _text.ToString();

    /// <summary>The table rows, each as its trimmed cells joined by <c>|</c>.</summary>
    public IEnumerable<string> Rows =>
        from line in Text.Split('\n')
        where line.Contains('│', StringComparison.Ordinal)
        select string.Join('|', line.Trim().Trim('│').Split('│').Select(cell => cell.Trim()));
}
