using Tsdb.Model.Schema;

namespace Tsdb.Storage.Schema;

/// <summary>Encodes a tag as the measurement of a database tag. No measurement can have that name, so earlier releases keep the entry and ignore it.</summary>
/// <remarks>Authoritative: docs/formats/state-records.md#tags.</remarks>
internal static class TagText
{
    private const int Version = 1;

    private static readonly string Start = $"\n{Version}\n";

    public static string Write(TagEntry tag) => $"{Start}{Escape(tag.Measurement)}\n{Escape(tag.Policy)}\n{Escape(tag.Label)}";

    /// <summary>Returns null for the name of a measurement.</summary>
    public static TagEntry? Read(string text) =>
        text.StartsWith(Start, StringComparison.Ordinal) && text[Start.Length..].Split('\n') is [var measurement, var policy, var label]
            ? new TagEntry(Uri.UnescapeDataString(measurement), Uri.UnescapeDataString(policy), Uri.UnescapeDataString(label))
            : null;

    private static string Escape(string name) => name.Replace("%", "%25", StringComparison.Ordinal).Replace("\n", "%0A", StringComparison.Ordinal);
}
