using System.Text.Json;

namespace Tsdb.Tool.Exporting;

/// <summary>The resume state of an export, stored next to its file. Immutable.</summary>
/// <param name="Request">Identifies the export, so that a different one does not resume its file.</param>
/// <param name="LengthBytes">The length of the complete part of the file.</param>
/// <param name="LastMetric">The last metric in it; metrics come in the order of their names. Null when there is none yet.</param>
/// <param name="Start">The start time, as resolved when the export started.</param>
/// <param name="End">The end time.</param>
/// <param name="Columns">The columns of comma-separated values, which hold for the whole file; null for another format.</param>
internal sealed record ExportProgress(string Request, long LengthBytes, string? LastMetric, string? Start, string? End, string? Columns)
{
    /// <summary>What is omitted from the part of the file that is complete.</summary>
    public OmittedSamples Omitted { get; init; } = OmittedSamples.None;

    /// <summary>Reads the state; null if it is missing or belongs to another export.</summary>
    public static ExportProgress? Read(FileInfo file, string request)
    {
        if (!file.Exists)
        {
            return null;
        }

        using StreamReader text = file.OpenText();
        try
        {
            return JsonSerializer.Deserialize<ExportProgress>(text.ReadToEnd()) is { } progress && progress.Request == request ? progress : null;
        }
        catch (JsonException)
        {
            return null; // truncated, so unusable
        }
    }

    /// <summary>Atomically replaces the stored state.</summary>
    public void Write(FileInfo file)
    {
        var next = new FileInfo(file.FullName + ".new");
        using (StreamWriter text = next.CreateText())
        {
            text.Write(JsonSerializer.Serialize(this));
        }

        next.MoveTo(file.FullName, overwrite: true);
    }
}
