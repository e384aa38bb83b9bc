namespace Tsdb.Conformance.Tests.Reading;

/// <summary>One <c>eval</c> of a script, with its input data.</summary>
/// <param name="Script">The script's file name.</param>
/// <param name="Eval">The command.</param>
/// <param name="Loads">The loads since the last <c>clear</c>. Evals with the same data share one list instance.</param>
internal sealed record ScriptCase(string Script, EvalCommand Eval, IReadOnlyList<LoadCommand> Loads)
{
    /// <summary>Reads all cases of a script, in order.</summary>
    public static IEnumerable<ScriptCase> ReadAll(string path)
    {
        IReadOnlyList<LoadCommand> loads = [];
        foreach (ScriptCommand command in ScriptReader.Read(File.ReadAllText(path)))
        {
            switch (command)
            {
                case ClearCommand:
                    loads = [];
                    break;
                case LoadCommand load:
                    loads = [.. loads, load];
                    break;
                case EvalCommand eval:
                    yield return new ScriptCase(Path.GetFileName(path), eval, loads);
                    break;
            }
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Script}:{Eval.LineNumber} {Eval.Query}";
}
