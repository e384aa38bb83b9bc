using System.CommandLine;

namespace Tsdb.Tool.Verbs;

/// <summary>Keeps a verb from ignoring an option that selects data or its destination.</summary>
internal static class UnusedOptions
{
    /// <summary>Throws if one of the options was typed.</summary>
    /// <exception cref="FormatException">It names the option and its requirement.</exception>
    public static void Reject(ParseResult parsed, string requirement, params Option[] options)
    {
        if (Array.Find(options, option => parsed.GetResult(option) is { Implicit: false }) is { } unused)
        {
            throw new FormatException($"{unused.Name} requires {requirement}.");
        }
    }
}
