using Tsdb.Model.Reading;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Selecting;

/// <summary>Lists the label names and values of a selection from the indexes of a snapshot's memtables and blocks. The caller owns the snapshot.</summary>
internal static class LabelLister
{
    /// <summary>Adds the values of a label.</summary>
    public static void AddValues(SourceSnapshot snapshot, SeriesSelection selection, byte[] name, Utf8StringSet found, CancellationToken cancellationToken) =>
        ForEachSource(snapshot, selection, source => source.AddValues(name, found), cancellationToken);

    /// <summary>Adds the stored names of the labels in the selection's namespace.</summary>
    public static void AddNames(SourceSnapshot snapshot, SeriesSelection selection, Utf8StringSet found, CancellationToken cancellationToken)
    {
        var space = SeriesNamespace.Of(selection.Tenant, selection.IsTyped);
        ForEachSource(snapshot, selection, source => source.AddNames(space, found), cancellationToken);
    }

    // Blocks within the range go first: they need no check of the time, and what they list is not searched for in the other sources.
    private static void ForEachSource(SourceSnapshot snapshot, SeriesSelection selection, Action<SourceLabels> list, CancellationToken cancellationToken)
    {
        using var presence = new SeriesPresence(snapshot, selection with { LabelsOnly = false }, cancellationToken);
        foreach (bool isWithin in (ReadOnlySpan<bool>)[true, false])
        {
            for (int source = 0; source < snapshot.FirstRollup; source++)
            {
                if (snapshot.IsWithin(source, selection.Range) == isWithin
                    && (source >= snapshot.Series.Length || snapshot.MayHoldSamples(source, selection.Range)))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    var labels = new SourceLabels(snapshot, source, selection, presence, cancellationToken);
                    list(labels);
                    labels.Complete();
                }
            }
        }
    }
}
