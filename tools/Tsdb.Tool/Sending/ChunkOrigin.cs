using System.Collections.ObjectModel;
using Tsdb.Import;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;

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

    /// <summary>True if the lines were given other timestamps, so that a format or unit in the server's address does not apply to them.</summary>
    public bool IsRetimed { get; init; }

    /// <summary>True if the lines are not those of the file, so that their numbers mean nothing to the user.</summary>
    public bool IsConverted { get; init; }

    /// <summary>Returns the origin of the lines that follow the first ones.</summary>
    public ChunkOrigin After(int lines) =>
        this with { LinesBefore = LinesBefore + lines, FirstRows = FirstRows?.Skip(lines).ToArray(), SourceLines = SourceLines?.Skip(lines).ToArray() };

    /// <summary>Describes a rejected line by its position in the file.</summary>
    /// <param name="line">Its number among these lines, from 1.</param>
    /// <param name="reason">Why it was rejected.</param>
    /// <param name="text">The line.</param>
    public string Describe(long line, string? reason, string? text) =>
        IsConverted ? $"{File}, after line {Math.Max(0, LinesBefore)}: {reason}: {text}"
        : FirstRows is null ? $"{File}, line {SourceLines?.ElementAtOrDefault((int)line - 1) ?? LinesBefore + line}: {reason}: {text}"
        : $"{File}, series in row {FirstRows.ElementAtOrDefault((int)line - 1)}: {reason}: {text}";
}
