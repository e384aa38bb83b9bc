using System.Buffers;
using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Selecting;

/// <summary>Like <see cref="SourceLabels"/>, for the packed series of a block. Not thread-safe.</summary>
internal sealed class PackedLabels(SourceSnapshot snapshot, int source, SeriesSelection selection, SeriesPresence presence, CancellationToken cancellationToken)
{
    private readonly Block _block = (Block)snapshot.IndexOf(source);
    private readonly bool _isWithin = snapshot.IsWithin(source, selection.Range);
    private readonly ArrayBufferWriter<byte> _labels = new();

    /// <summary>Adds the values of a label.</summary>
    public void AddValues(ReadOnlySpan<byte> name, Utf8StringSet found)
    {
        Dictionary<TagColumn, bool[]> settled = []; // by code: the fields of a pack mostly have the same tag sets
        foreach ((PackedField field, int[]? tagSets) in _block.Packs!.Match(selection.Matchers, cancellationToken))
        {
            PackedLabel label = field.Find(name);
            if (label.Tag is { } tag)
            {
                AddValues(tag, field.SeriesOf(tagSets), settled.GetValueOrDefault(tag) ?? (settled[tag] = new bool[tag.ValueCount]), found);
            }
            else if (label.Value.Length > 0 && found.Wants(label.Value) && field.SeriesOf(tagSets).Any(series => HasData(series.Row)))
            {
                found.Add(label.Value);
            }
        }

        _block.ConfirmIndex();
    }

    /// <summary>Adds the stored names of a namespace's labels.</summary>
    public void AddNames(SeriesNamespace space, Utf8StringSet found)
    {
        foreach ((PackedField field, int[]? tagSets) in _block.Packs!.Match(selection.Matchers, cancellationToken))
        {
            foreach (PackedLabel label in field.Labels.Where(label => space.Owns(label.Name) && found.Wants(label.Name)))
            {
                if (field.SeriesOf(tagSets).Any(series => !label.ValueIn(series.TagSet).IsEmpty && HasData(series.Row)))
                {
                    found.Add(label.Name);
                }
            }
        }

        _block.ConfirmIndex();
    }

    private void AddValues(TagColumn tag, IEnumerable<(uint Row, int TagSet)> series, bool[] isSettled, Utf8StringSet found)
    {
        isSettled[0] = true; // the empty value
        int left = isSettled.AsSpan().Count(false);
        foreach ((uint row, int tagSet) in series.TakeWhile(_ => left > 0))
        {
            presence.Poll();
            int code = tag.CodeOf(tagSet);
            if (!isSettled[code] && (!found.Wants(tag.ValueOf(code)) || (HasData(row) && found.Add(tag.ValueOf(code)))))
            {
                isSettled[code] = true;
                left--;
            }
        }
    }

    private bool HasData(uint row) => (_isWithin || presence.Has(source, row)) && IsInShards(row);

    private bool IsInShards(uint row)
    {
        if (selection.Shards is null)
        {
            return true;
        }

        _labels.ResetWrittenCount();
        _block.CopyLabels(row, _labels);
        return ShardFilter.Includes(selection.Shards, _labels.WrittenSpan);
    }
}
