using System.Collections.ObjectModel;
using Tsdb.Import;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;

namespace Tsdb.Tool.Sending;

/// <summary>Where lines come from, with the unit and the database that hold for all of them.</summary>
/// <param name="File">The file's name, as the user gave it.</param>
/// <param name="LinesBefore">Line feeds before them in the file.</param>
/// <param name="Unit">The unit of their timestamps.</param>
/// <param name="Database">Their database; null if unspecified.</param>
internal sealed record ChunkOrigin(string File, long LinesBefore, LineProtocolPrecision Unit, string? Database)
{
    /// <summary>Their format; null for line protocol.</summary>
    public ImportFormat? Format { get; init; }

    /// <summary>The <see cref="ImportParameters"/> for a <see cref="Format"/>.</summary>
    public IReadOnlyDictionary<string, string> Parameters { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>For lines converted from a table, the number of the first row of each; otherwise null.</summary>
    public IReadOnlyList<long>? FirstRows { get; init; }

    /// <summary>For the lines of a <see cref="TableFile"/>, the line of the file that each comes from; otherwise null.</summary>
    public IReadOnlyList<long>? SourceLines { get; init; }

    /// <summary>The retention policy of line protocol; null if unspecified.</summary>
    public string? Policy { get; init; }

    /// <summary>What is stated about rows with equal keys, for line protocol.</summary>
    public RuleChoice Rules { get; init; }

    /// <summary>True if lines may be numbered as the n-th of identical ones, so that the earlier chunks must have arrived.</summary>
    public bool IsNumbered { get; init; }

    /// <summary>True if the server counts its identical samples, so that it must not be divided.</summary>
    public bool IsWhole { get; init; }

    /// <exception cref="InvalidDataException">A file that <see cref="IsWhole"/> is too large for one request.</exception>
    public static void CheckWholeSize(int bytes)
    {
        if (bytes >= 1 << 30)
        {
            throw new InvalidDataException("under the rule keep, this format is sent as one request of less than 1 GiB; split the file by time or by series");
        }
    }

    /// <summary>Returns the origin of the lines that follow the first ones.</summary>
    public ChunkOrigin After(int lines) =>
        this with { LinesBefore = LinesBefore + lines, FirstRows = FirstRows?.Skip(lines).ToArray(), SourceLines = SourceLines?.Skip(lines).ToArray() };

    /// <summary>Describes a rejected line by its position in the file.</summary>
    /// <param name="line">Its number among these lines, from 1.</param>
    /// <param name="reason">Why it was rejected.</param>
    /// <param name="text">The line.</param>
    public string Describe(long line, string? reason, string? text) =>
        line == 0 ? $"{File}: {reason}: {text}"
        : FirstRows is null ? $"{File}, line {SourceLines?.ElementAtOrDefault((int)line - 1) ?? LinesBefore + line}: {reason}: {text}"
        : $"{File}, series in row {FirstRows.ElementAtOrDefault((int)line - 1)}: {reason}: {text}";
}
