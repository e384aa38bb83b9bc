using Spectre.Console;
using Tsdb.Model.Errors;

namespace Tsdb.Tool.Inspecting;

/// <summary>Collects the output and findings of an inspection. Not thread-safe.</summary>
/// <param name="console">The output.</param>
internal sealed class InspectionReport(IAnsiConsole console)
{
    private static readonly Style ErrorStyle = new(Color.Red);
    private static readonly Style SuccessStyle = new(Color.Green);
    private static readonly Style NoteStyle = new(Color.Yellow);

    private readonly List<string> _problems = [];

    /// <summary>True if no problem has been found.</summary>
    public bool IsIntact => _problems.Count == 0;

    /// <summary>Writes a line that names what follows.</summary>
    public void Heading(string text)
    {
        console.WriteLine();
        WriteLine(text, new Style(decoration: Decoration.Bold));
    }

    /// <summary>Begins a table whose rows are written from time to time.</summary>
    public PagedTable CreateTable(params string[] columns) => new(console, columns);

    /// <summary>Writes a notice that is not corruption.</summary>
    public void Note(string text) => WriteLine(text, NoteStyle);

    /// <summary>Records corruption at a file offset.</summary>
    public void AddCorruption(string path, long offsetBytes, string detail) => _problems.Add(new CorruptionException(path, offsetBytes, detail).Message);

    /// <summary>Records corruption.</summary>
    public void AddCorruption(CorruptionException corruption) => _problems.Add(corruption.Message);

    /// <summary>Runs a check and records its failure. Returns false if it failed.</summary>
    public bool TryCheck(Action check)
    {
        try
        {
            check();
            return true;
        }
        catch (Exception error) when (error is CorruptionException or DataFolderException)
        {
            _problems.Add(error.Message);
            return false;
        }
    }

    /// <summary>Prints the summary.</summary>
    /// <returns>The exit code: 1 when anything was wrong.</returns>
    public int Finish()
    {
        console.WriteLine();
        if (IsIntact)
        {
            WriteLine("No corruption found.", SuccessStyle);
            return 0;
        }

        _problems.Distinct().ToList().ForEach(problem => WriteLine(problem, ErrorStyle));
        return 1;
    }

    // The line is written as text and not as markup, because paths and labels may hold brackets.
    private void WriteLine(string text, Style style) => console.WriteLine(text, style);
}
