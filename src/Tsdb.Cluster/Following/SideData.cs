using Tsdb.Cluster.Protocol;
using Tsdb.Model.Metadata;
using Tsdb.Storage.Tenants;
using Text = System.Text.Encoding; // Tsdb.Encoding is a namespace here

namespace Tsdb.Cluster.Following;

/// <summary>Stores what another node sends beside the WAL: metric metadata and exemplars, in stored form.</summary>
internal static class SideData
{
    /// <summary>Adds them. Idempotent; they are not yet durable on return.</summary>
    public static void Add(StoredData stored, IEnumerable<Family> families, IEnumerable<Exemplar> exemplars)
    {
        foreach (Family family in families)
        {
            stored.Metadata.Set(Text.UTF8.GetBytes(family.Name), (MetricType)family.Type, Text.UTF8.GetBytes(family.Help), Text.UTF8.GetBytes(family.Unit));
        }

        foreach (Exemplar exemplar in exemplars)
        {
            stored.Exemplars.AddRetained(exemplar.Series.Span, exemplar.Labels.Span, exemplar.TimeNs, exemplar.Value);
        }
    }

    /// <summary>Adds them, and waits until they are on this node's disk.</summary>
    public static async Task SaveAsync(StoredData stored, Extras extras, CancellationToken cancellationToken)
    {
        Add(stored, extras.Families, extras.Exemplars);
        await stored.Metadata.SaveAsync(cancellationToken).ConfigureAwait(false);
        await stored.Exemplars.SaveAsync(cancellationToken).ConfigureAwait(false);
    }
}
