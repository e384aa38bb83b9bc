using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Monitoring.Webhooks;
using Tsdb.Rules;
using Tsdb.Storage.State;

namespace Tsdb.Monitoring.Ledger;

/// <summary>Encodes an announced alert as a state record: docs/formats/state-records.md#announced-alerts.</summary>
internal static class LedgerRecords
{
    public const int FormatVersion = 2;

    // Version 2 means that the alert was withheld. All others have version 1.
    private const int AnnouncedVersion = 1;

    // The state is in memory, and a template can produce a megabyte.
    private const int MaxAnnotations = 16;
    private const int MaxTextBytes = 2000;
    private const int MaxUrlLength = 20_000;

    /// <summary>Returns the record that removes an entry. It stays in its shard group, whose node has made the announcement.</summary>
    public static StateRecord RemovalOf(TenantId tenant, LedgerEntry entry)
    {
        byte[] key = new byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(key, XxHash128.HashToUInt128(entry.Sent.Alert.Labels.Canonical));
        return new StateRecord(StateKind.AnnouncedAlert, tenant, key, Value: null) { Shard = null };
    }

    public static StateRecord Encode(TenantId tenant, LedgerEntry entry)
    {
        AlertNotification alert = entry.Sent.Alert;
        var json = new JsonObject
        {
            ["version"] = entry.IsWithheld ? FormatVersion : AnnouncedVersion,
            ["labels"] = JsonOf(LabelMaps.Of(entry.Labels)),
            ["sentLabels"] = JsonOf(LabelMaps.Of(alert.Labels)),
            ["groupLabels"] = JsonOf(LabelMaps.Of(entry.Sent.GroupLabels)),
            ["annotations"] = JsonOf(alert.Annotations.OrderBy(text => text.Key != EndReasons.Annotation).Take(MaxAnnotations)
                .ToDictionary(text => text.Key, text => WebhookText.Shorten(text.Value, MaxTextBytes))),
            ["url"] = alert.GeneratorUrl.Length <= MaxUrlLength ? alert.GeneratorUrl : "",
            ["startsAt"] = alert.StartsAt.ToUnixTimeMilliseconds(),
            ["endsAt"] = alert.IsResolved ? alert.EndsAt.ToUnixTimeMilliseconds() : null,
            ["foreign"] = entry.IsForeign,
        };
        return RemovalOf(tenant, entry) with { Value = System.Text.Encoding.UTF8.GetBytes(json.ToJsonString()) };
    }

    /// <summary>Reads a record.</summary>
    /// <param name="record">The record.</param>
    /// <param name="address">Gives an alert its tenant and its sender.</param>
    /// <exception cref="FormatException">It has another version.</exception>
    public static LedgerEntry Decode(StateRecord record, Func<AlertNotification, QueuedAlert> address)
    {
        var json = JsonElement.Parse(record.Value);
        int version = json.GetProperty("version").GetInt32();
        if (version is not (AnnouncedVersion or FormatVersion))
        {
            throw new FormatException($"it has version {version}, and this release reads up to version {FormatVersion}");
        }

        DateTimeOffset startsAt = TimeOf("startsAt")!.Value;
        var alert = new AlertNotification(
            LabelsOf("sentLabels"), MapOf("annotations"), startsAt, TimeOf("endsAt") ?? startsAt, TimeOf("endsAt") is not null, $"{json.GetProperty("url")}");
        return new LedgerEntry(LabelsOf("labels"), address(alert) with { GroupLabels = LabelsOf("groupLabels") })
        {
            IsStored = true,
            IsWithheld = version == FormatVersion,
            IsForeign = json.GetProperty("foreign").GetBoolean(),
        };

        Dictionary<string, string> MapOf(string name) => json.GetProperty(name).EnumerateObject().ToDictionary(one => one.Name, one => $"{one.Value}");

        LabelSet LabelsOf(string name) => LabelMaps.ToSet(MapOf(name));

        DateTimeOffset? TimeOf(string name) =>
            json.GetProperty(name) is { ValueKind: JsonValueKind.Number } ms ? DateTimeOffset.FromUnixTimeMilliseconds(ms.GetInt64()) : null;
    }

    private static JsonObject JsonOf(Dictionary<string, string> map) => new(map.Select(one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value)));
}
