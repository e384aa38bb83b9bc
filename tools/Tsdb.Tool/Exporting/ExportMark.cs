using System.Text.Json;

namespace Tsdb.Tool.Exporting;

/// <summary>How far an export is, kept beside its file so that one that was interrupted goes on there. Immutable.</summary>
/// <param name="Request">What is exported: another export does not go on with this one's file.</param>
/// <param name="LengthBytes">What of the file is whole.</param>
/// <param name="LastMetric">The last metric in it; metrics come in the order of their names. Null when there is none yet.</param>
/// <param name="Start">The first time, as the server took it when the export began.</param>
/// <param name="End">The last.</param>
/// <param name="Columns">The columns of comma-separated values, which hold for the whole file; null for another format.</param>
internal sealed record ExportMark(string Request, long LengthBytes, string? LastMetric, string? Start, string? End, string? Columns)
{
    /// <summary>What is omitted from the part of the file that is complete.</summary>
    public OmittedSamples Omitted { get; init; } = OmittedSamples.None;

    /// <summary>Reads a mark; null when there is none, or it is of another export.</summary>
    public static ExportMark? Read(FileInfo place, string request)
    {
        if (!place.Exists)
        {
            return null;
        }

        using StreamReader text = place.OpenText();
        try
        {
            return JsonSerializer.Deserialize<ExportMark>(text.ReadToEnd()) is { } mark && mark.Request == request ? mark : null;
        }
        catch (JsonException)
        {
            return null; // cut off: what it says cannot be relied on
        }
    }

    /// <summary>Keeps the mark in place of the one before.</summary>
    public void Write(FileInfo place)
    {
        var next = new FileInfo(place.FullName + ".new");
        using (StreamWriter text = next.CreateText())
        {
            text.Write(JsonSerializer.Serialize(this));
        }

        next.MoveTo(place.FullName, overwrite: true);
    }
}
