using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Retention;

/// <summary>Maps each row of a block to its tenant. Rows are sorted by labels, owner first, so a namespace's indexed rows are contiguous.</summary>
internal sealed class TenantRows
{
    private readonly List<uint> _firstRows = [];
    private readonly List<(uint LastRow, TenantId? Owner)> _runs = [];

    /// <summary>Builds the mapping for a block that the caller holds.</summary>
    public TenantRows(Block block)
    {
        foreach (SeriesNamespace space in SeriesNamespace.In(block).OrderBy(space => space.Owner.Value, StringComparer.Ordinal))
        {
            Add(block, space.Owner, space.Tenant);
        }

        if (block.Meta.RollupNs > 0)
        {
            Add(block, RollupLabel.WatermarkRows, owner: null);
        }

        foreach (PackedField packed in block.Packs?.Fields ?? [])
        {
            _firstRows.Add(packed.FirstRow);
            _runs.Add((packed.FirstRow + (uint)packed.Column.SeriesCount - 1, packed.Pack.Tenant));
        }

        block.ConfirmIndex();
    }

    /// <summary>Returns the owner of a row; null for the rollup watermark rows, which all tenants share.</summary>
    public TenantId? OwnerOf(uint row)
    {
        int found = _firstRows.BinarySearch(row);
        int run = found < 0 ? ~found - 1 : found;
        return run >= 0 && row <= _runs[run].LastRow ? _runs[run].Owner : TenantId.Default;
    }

    private void Add(Block block, LabelMatcher matcher, TenantId? owner)
    {
        var rows = new PostingBuffer();
        SeriesSelector.Select(block, [matcher], rows);
        rows.TruncateAt(block.SeriesLimit);
        if (rows.Count > 0)
        {
            _firstRows.Add(rows.Items[0]);
            _runs.Add((rows.Items[^1], owner));
        }
    }
}
