using System.Buffers;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Packs;

namespace Tsdb.Storage.Packing;

/// <summary>Consecutive rows of a merge, which come from at most one group of each input.</summary>
/// <param name="Groups">The group of each input; -1 for none.</param>
/// <param name="After">The last key before the piece; null if the groups are needed from their start.</param>
/// <param name="Last">The last key of the piece; null if they are needed to their end.</param>
/// <param name="Range">Bounds of the times.</param>
/// <param name="RowCount">The rows of its largest group, as an estimate of its own.</param>
internal sealed record MergePiece(int[] Groups, RowKey? After, RowKey? Last, TimeRange Range, int RowCount);

/// <summary>Divides the merge of several sources of a table into pieces, which can be read independently. Immutable.</summary>
/// <remarks>A piece ends wherever a group of any input does, so it is no larger than one group of each.</remarks>
internal sealed class MergePlan
{
    /// <param name="inputs">The inputs, oldest writes first.</param>
    /// <param name="fields">The columns of the result.</param>
    /// <param name="isWanted">Returns false for a group of a single input that can be left out; null to read all.</param>
    public MergePlan(IReadOnlyList<MergeInput> inputs, RowField[] fields, Func<RowSource, int[], int, bool>? isWanted = null)
    {
        (Inputs, Fields) = (inputs, fields);
        TagNames = TagSets.NamesOf(inputs.Select(input => input.Source.TagSets));
        Tags = [.. inputs.Select(input => Array.ConvertAll(TagNames, input.Source.TagSets.Find))];
        Columns = [.. inputs.Select(input => ColumnsOf(input.Source, fields))];
        Pieces = inputs is [var only]
            ? [.. only.FindGroups().Where(group => isWanted?.Invoke(only.Source, Columns[0], group) != false).Select(group => PieceOf([group], null, null))]
            : Interleave();
    }

    public IReadOnlyList<MergeInput> Inputs { get; }

    public RowField[] Fields { get; }

    /// <summary>The tags of all inputs, sorted.</summary>
    public string[] TagNames { get; }

    /// <summary>By input, its column for each of <see cref="TagNames"/>.</summary>
    public TagColumn?[][] Tags { get; }

    /// <summary>By input, its column for each of <see cref="Fields"/>; -1 if it has none.</summary>
    public int[][] Columns { get; }

    public IReadOnlyList<MergePiece> Pieces { get; }

    private static int[] ColumnsOf(RowSource source, RowField[] fields)
    {
        Dictionary<RowField, int> columns = source.Fields.Index().ToDictionary(field => field.Item, field => field.Index);
        return Array.ConvertAll(fields, field => columns.GetValueOrDefault(field, -1));
    }

    private List<MergePiece> Interleave()
    {
        Queue<int>[] groups = [.. Inputs.Select(input => new Queue<int>(input.FindGroups()))];
        List<(RowKey Last, int Input)> ends = [.. groups.SelectMany((own, input) => own.Select(group => (LastKeyOf(input, group), input)))];
        ends.Sort(static (left, right) => RowKey.Compare(left.Last, right.Last));

        List<MergePiece> pieces = [];
        foreach ((RowKey last, int input) in ends)
        {
            RowKey? after = pieces is [.., var previous] ? previous.Last : null;
            if (after is null || RowKey.Compare(after, last) < 0)
            {
                pieces.Add(PieceOf(Array.ConvertAll(groups, own => own.TryPeek(out int group) ? group : -1), after, last));
            }

            groups[input].Dequeue();
        }

        return pieces;
    }

    private RowKey LastKeyOf(int input, int group)
    {
        GroupEntry entry = Inputs[input].Source.GroupAt(group);
        var key = new ArrayBufferWriter<byte>();
        TagSets.WriteKey(Tags[input], entry.LastTagSet, key);
        return new RowKey(key.WrittenSpan.ToArray(), entry.LastTimeNs);
    }

    private MergePiece PieceOf(int[] groups, RowKey? after, RowKey? last)
    {
        (TimeRange range, int rowCount) = (TimeRange.None, 0);
        foreach ((MergeInput input, int group) in Inputs.Zip(groups).Where(both => both.Second >= 0))
        {
            GroupEntry entry = input.Source.GroupAt(group);
            (range, rowCount) = (range.Hull(entry.Range.Intersect(input.Range)), Math.Max(rowCount, entry.RowCount));
        }

        return new MergePiece(groups, after, last, range, rowCount);
    }
}
