using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Metadata;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Metadata;
using Tsdb.Storage.Records;
using Tsdb.Storage.Tenants;
using Text = System.Text.Encoding; // Tsdb.Encoding is a namespace here

namespace Tsdb.Cluster.Upgrade;

/// <summary>Turns what a primary of release 0.3.0 sends beside the WAL into state records. One instance per stream. Goes in release 0.5.0.</summary>
internal sealed class LegacyStateReceiver(StoredData stored)
{
    private Catalog? _next; // while a change is incomplete

    /// <summary>Adds the fields and database names that come with the WAL tail of such a node.</summary>
    public static void Merge(StoredData stored, CatalogPart? part)
    {
        part ??= new CatalogPart();
        stored.State.Apply(stored.Schema.Registrations(Catalog.Decode(part.Edits).Where(edit => edit.Change.Entry is not PolicyEntry)));
        stored.State.Apply(stored.Databases.Additions(part.Databases));
    }

    /// <summary>Applies a step, with its deletion if it has one. Idempotent.</summary>
    public void Apply(Step step, SeriesSelection? deletion)
    {
        CatalogPart part = step.Catalog ?? new CatalogPart { Databases = { step.Databases } };
        _next = (_next ?? Catalog.Of(stored)).With(part);
        if (!part.HasMore)
        {
            stored.State.Apply(_next.PartsSince(Catalog.Of(stored)).SelectMany(change => Catalog.RecordsOf(change, stored)));
            _next = null;
        }

        stored.State.Apply(deletion is null ? [] : stored.Exemplars.Removals([deletion.Matchers], deletion.Range, deletion.Shards));
        foreach (Family family in step.Families)
        {
            (byte[] name, PayloadBuilder value) = (Text.UTF8.GetBytes(family.Name), new());
            MetadataFile.Write(name, (MetricType)family.Type, Text.UTF8.GetBytes(family.Help), Text.UTF8.GetBytes(family.Unit), value);
            stored.State.Apply(MetadataFile.RecordOf(name, value.Payload));
        }

        foreach (Exemplar one in step.Exemplars)
        {
            stored.State.Apply(stored.Exemplars.Additions(ExemplarFile.RecordOf(one.Series.Span, one.Labels.Span, one.TimeNs, one.Value)));
        }
    }
}
