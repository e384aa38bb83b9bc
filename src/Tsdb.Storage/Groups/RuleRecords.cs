using Tsdb.Model.Placement;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Groups;

/// <summary>Encodes a group of the ruler API as a state record: docs/formats/state-records.md#rule-groups.</summary>
internal static class RuleRecords
{
    private const byte Separator = 0xff; // never occurs in UTF-8

    public static StateRecord Encode(TenantId tenant, StoredGroup group) =>
        new(StateKind.RuleGroup, tenant, Join(group.Namespace, group.Name), Join(group.Tenant, group.Yaml));

    public static StoredGroup Decode(StateRecord record)
    {
        ((string space, string name), (string tenant, string yaml)) = (Split(record.Key), Split(record.Value));
        return new StoredGroup(tenant, space, name, yaml);
    }

    /// <summary>Compares groups by namespace and name.</summary>
    public static int Compare(StoredGroup left, StoredGroup right) =>
        string.CompareOrdinal(left.Namespace, right.Namespace) is not 0 and int order ? order : string.CompareOrdinal(left.Name, right.Name);

    /// <summary>Sorts groups by namespace and name.</summary>
    public static StoredGroup[] Sort(IEnumerable<StoredGroup> groups) =>
        [.. groups.OrderBy(group => group.Namespace, StringComparer.Ordinal).ThenBy(group => group.Name, StringComparer.Ordinal)];

    private static byte[] Join(string first, string second) => [.. Text.UTF8.GetBytes(first), Separator, .. Text.UTF8.GetBytes(second)];

    private static (string, string) Split(ReadOnlySpan<byte> bytes) =>
        (Text.UTF8.GetString(bytes[..bytes.IndexOf(Separator)]), Text.UTF8.GetString(bytes[(bytes.IndexOf(Separator) + 1)..]));
}
