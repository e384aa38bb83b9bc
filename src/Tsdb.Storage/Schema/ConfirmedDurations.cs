using System.Buffers.Binary;
using Tsdb.Model.Schema;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Schema;

/// <summary>
/// Stores <see cref="PolicyEntry.IsConfirmed"/>, in a record with the key of the policy's own. Specification: docs/formats/state-records.md#schema.
/// </summary>
/// <remarks>The record holds the duration that it confirms. So if a node of release 0.6.0 changes 30d to 1d, the record of 30d does not confirm 1d.</remarks>
internal static class ConfirmedDurations
{
    private const byte Version = 1;

    /// <summary>Returns the records that belong in one batch with those of some edits.</summary>
    public static IEnumerable<StateRecord> RecordsOf(IEnumerable<SchemaEdit> edits)
    {
        foreach (SchemaEdit edit in edits)
        {
            if (edit.Change.Entry is PolicyEntry policy)
            {
                bool isConfirmed = policy.IsConfirmed && !edit.Change.IsRemoval;
                yield return SchemaFile.RecordOf(edit) with { Kind = StateKind.ConfirmedDuration, Value = isConfirmed ? ValueOf(policy) : null };
            }
        }
    }

    /// <summary>Decodes a record of the schema, with the confirmation that the log has for it. The caller holds the log's lock.</summary>
    public static SchemaEdit Read(StateRecord record, StateLog log)
    {
        SchemaEdit edit = SchemaFile.Read(record);
        if (edit.Change.Entry is not PolicyEntry policy)
        {
            return edit;
        }

        byte[]? confirmation = log.TableOf(StateKind.ConfirmedDuration).Find(record.Tenant, record.Key)?.Value;
        return ValueOf(policy).AsSpan().SequenceEqual(confirmation) ? Confirm(edit) : edit;
    }

    /// <summary>Returns the edit of a policy with its duration confirmed.</summary>
    public static SchemaEdit Confirm(SchemaEdit edit) =>
        edit with { Change = edit.Change with { Entry = (PolicyEntry)edit.Change.Entry with { IsConfirmed = true } } };

    private static byte[] ValueOf(PolicyEntry policy)
    {
        byte[] value = new byte[1 + sizeof(long)];
        value[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(1), policy.DurationNs);
        return value;
    }
}
