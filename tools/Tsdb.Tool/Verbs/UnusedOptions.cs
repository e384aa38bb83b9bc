using System.CommandLine;
using Spectre.Console;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Verbs;

/// <summary>Keeps a verb from silently ignoring an option. That is no error, because scripts pass the same options in every case.</summary>
internal static class UnusedOptions
{
    /// <summary>Prints a notice for each of the options that was typed.</summary>
    public static void Report(ParseResult parsed, string requirement, params Option[] options)
    {
        foreach (Option unused in options.Where(option => parsed.GetResult(option) is { Implicit: false }))
        {
            LoadProgress.Console.WriteLine($"{unused.Name} is ignored: it requires {requirement}.");
        }
    }
}
