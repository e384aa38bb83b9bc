using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;

namespace Tsdb.Storage.Schema;

/// <summary>Encodes tags, mappings and rules as database tags of a measurement that no line can have, which earlier releases keep and ignore.</summary>
/// <remarks>Authoritative: docs/formats/state-records.md#tags.</remarks>
internal static class TagText
{
    private const int Version = 1;
    private const string MappingStart = "\nmapping\n";
    private const string RuleStart = "\nduplicates 1\n";

    private static readonly string Start = $"\n{Version}\n";

    public static string Write(TagEntry tag) => $"{Start}{Escape(tag.Measurement)}\n{Escape(tag.Policy)}\n{Escape(tag.Label)}";

    public static string Write(MappingEntry mapping) => MappingStart + Escape(mapping.Measurement);

    public static string Write(DuplicatesEntry rule) => RuleStart + Escape(rule.Measurement);

    /// <summary>Returns the entry that a stored one stands for.</summary>
    public static SchemaEntry Read(DatabaseTagEntry stored)
    {
        string text = stored.Measurement;
        if (text.StartsWith(MappingStart, StringComparison.Ordinal))
        {
            return new MappingEntry(Uri.UnescapeDataString(text[MappingStart.Length..]), stored.Label);
        }

        if (text.StartsWith(RuleStart, StringComparison.Ordinal))
        {
            return new DuplicatesEntry(Uri.UnescapeDataString(text[RuleStart.Length..]), RuleChoice.ParseRule(stored.Label));
        }

        return text.StartsWith(Start, StringComparison.Ordinal) && text[Start.Length..].Split('\n') is [var measurement, var policy, var label]
            ? new TagEntry(Uri.UnescapeDataString(measurement), Uri.UnescapeDataString(policy), Uri.UnescapeDataString(label))
            : stored;
    }

    private static string Escape(string name) => name.Replace("%", "%25", StringComparison.Ordinal).Replace("\n", "%0A", StringComparison.Ordinal);
}
