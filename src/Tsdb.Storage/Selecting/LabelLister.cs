using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Postings;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Selecting;

/// <summary>Lists the label names and values of a selection from the indexes of a snapshot's memtables and blocks. The caller owns the snapshot.</summary>
internal sealed class LabelLister(SourceSnapshot snapshot, SeriesSelection selection, ListingCache cache, CancellationToken cancellationToken)
{
    /// <summary>Adds the values of a label to an empty set.</summary>
    public void AddValues(string label, Utf8StringSet found)
    {
        byte[] name = Text.UTF8.GetBytes(label);
        ForEachSource(label, found, source => source.AddValues(name, found), packs => packs.AddValues(name, found));
    }

    /// <summary>Adds the stored names of the labels in the selection's namespace to an empty set.</summary>
    public void AddNames(Utf8StringSet found)
    {
        var space = SeriesNamespace.Of(selection.Tenant, selection.IsTyped);
        ForEachSource(label: null, found, source => source.AddNames(space, found), packs => packs.AddNames(space, found));
    }

    // Blocks within the range go first: they need no check of the time, and what they list is not searched for in the other sources.
    private void ForEachSource(string? label, Utf8StringSet found, Action<SourceLabels> list, Action<PackedLabels> listPacked)
    {
        using var presence = new SeriesPresence(snapshot, selection, cancellationToken);
        (List<int> within, List<int> others) = (new(snapshot.Blocks.Count), []);
        for (int source = 0; source < snapshot.FirstRollup; source++)
        {
            if (source >= snapshot.Series.Length || snapshot.MayHoldSamples(source, selection.Range))
            {
                (snapshot.IsWithin(source, selection.Range) ? within : others).Add(source);
            }
        }

        // InfluxQL lists all of history by default. PromQL's clients send short ranges, and selectors that would fill the cache.
        if (selection.AsWritten && within.Count > 1)
        {
            SearchUncached(label, within, found, Search);
        }
        else
        {
            within.ForEach(Search);
        }

        others.ForEach(Search);

        void Search(int source)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var labels = new SourceLabels(snapshot, source, selection, presence, cancellationToken);
            list(labels);
            labels.Complete();
            if (snapshot.IndexOf(source) is Block { Packs: not null })
            {
                listPacked(new PackedLabels(snapshot, source, selection, presence, cancellationToken));
            }
        }
    }

    private void SearchUncached(string? label, List<int> sources, Utf8StringSet found, Action<int> search)
    {
        BlockId[] blocks = [.. sources.Select(source => snapshot.Blocks[source - snapshot.Series.Length].Meta.Id)];
        var key = ListingCache.Key.Of(label, selection, blocks[0]);
        int known = cache.Recall(key, blocks, found);
        if (known < blocks.Length)
        {
            sources[known..].ForEach(search);
            cache.Remember(key, blocks, found);
        }
    }
}
