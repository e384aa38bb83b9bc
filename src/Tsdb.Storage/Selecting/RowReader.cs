using System.Buffers;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Packing;

namespace Tsdb.Storage.Selecting;

/// <summary>Reads the pieces of a <see cref="RowSet"/>, and turns the codes of their tags into strings.</summary>
internal sealed class RowReader(List<(MergePlan Plan, MergePiece Piece)> pieces) : IRowReader
{
    private const int RecentValues = 256;

    private readonly RowColumn _text = new();
    private readonly ArrayBufferWriter<byte> _labels = new();
    private readonly (int Input, int Code, int Entry)[] _recent = new (int, int, int)[RecentValues]; // by code; most tags have few values
    private MergedRows? _rows;

    private MergedRows Rows => _rows ?? throw new InvalidOperationException("There is no current piece.");

    /// <inheritdoc/>
    public int MoveTo(int piece)
    {
        _rows = _rows?.Plan == pieces[piece].Plan ? _rows : new MergedRows(pieces[piece].Plan);
        return _rows.MoveTo(pieces[piece].Piece);
    }

    /// <inheritdoc/>
    public ReadOnlySpan<long> ReadTimes() => Rows.TimesNs;

    /// <inheritdoc/>
    public bool IsDense(int field) => Rows.IsDense(field);

    /// <inheritdoc/>
    public RowColumn ReadField(int field) => Rows.Read(field);

    /// <inheritdoc/>
    public RowColumn ReadTag(string name)
    {
        _text.Reset(Rows.Count);
        int tag = Array.IndexOf(Rows.Plan.TagNames, name);
        if (tag < 0)
        {
            return _text;
        }

        Array.Clear(_recent);
        TagColumn?[][] tags = Rows.Plan.Tags;
        int start = 0;
        foreach (TagSetRun run in Rows.Runs)
        {
            if (tags[run.Input][tag] is { } column && column.CodeOf(run.TagSet) is > 0 and int code)
            {
                ref (int Input, int Code, int Entry) recent = ref _recent[code % RecentValues];
                if (recent.Code != code || recent.Input != run.Input)
                {
                    recent = (run.Input, code, _text.AddEntry(OpaqueValue.TextTag, column.ValueOf(code)));
                }

                Fill(start, run.End, recent.Entry);
            }

            start = run.End;
        }

        Rows.Confirm();
        return _text;
    }

    /// <inheritdoc/>
    public RowColumn ReadTagSets(IReadOnlyCollection<string>? names)
    {
        _text.Reset(Rows.Count);
        TagColumn[][] tags = Array.ConvertAll(Rows.Plan.Tags, own => own.OfType<TagColumn>().Where(tag => names?.Contains(tag.Name) != false).ToArray());
        int start = 0;
        foreach (TagSetRun run in Rows.Runs)
        {
            _labels.ResetWrittenCount();
            foreach (TagColumn tag in tags[run.Input])
            {
                if (tag.CodeOf(run.TagSet) is > 0 and int code)
                {
                    TagSets.WriteTerminated(tag.NameUtf8, _labels);
                    TagSets.WriteTerminated(tag.ValueOf(code), _labels);
                }
            }

            Fill(start, run.End, _text.AddEntry(OpaqueValue.TextTag, _labels.WrittenSpan));
            start = run.End;
        }

        Rows.Confirm();
        return _text;
    }

    private void Fill(int start, int end, int entry)
    {
        Span<long> bits = _text.Bits;
        Span<bool> isPresent = _text.IsPresent;
        for (int row = start; row < end; row++)
        {
            (bits[row], isPresent[row]) = (entry, true);
        }
    }
}
