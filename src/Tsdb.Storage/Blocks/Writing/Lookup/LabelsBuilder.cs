using Tsdb.Model.Labels;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Builds the labels section: sorted names, each with its sorted values. Pairs are numbered in that order. Not thread-safe.</summary>
/// <remarks>
/// <code>
///  name count u32 | pair count u32 | per name: symbol u32, its first pair u32 | per pair: symbol of the value u32, posting list reference u32
/// </code>
/// All entries are of fixed width, so that names and values are found by binary search. Authoritative: docs/formats/blocks.md#labels.
/// </remarks>
internal sealed class LabelsBuilder
{
    private readonly ScratchSpace _scratch;
    private readonly ScratchFile _nameTexts;
    private readonly ScratchFile _valueTexts; // each name's values start at a restart point
    private readonly ScratchFile _references; // by pair
    private readonly SortedTextWriter _nameWriter;
    private readonly SortedTextWriter _valueWriter;
    private readonly List<(uint FirstPair, long TextsStart)> _names = [];
    private byte[] _name = []; // the last name added

    /// <summary>Creates an empty builder.</summary>
    /// <param name="scratch">Buffers the labels until the section is written.</param>
    public LabelsBuilder(ScratchSpace scratch)
    {
        _scratch = scratch;
        _nameTexts = scratch.Create();
        _valueTexts = scratch.Create();
        _references = scratch.Create();
        _nameWriter = new SortedTextWriter(_nameTexts);
        _valueWriter = new SortedTextWriter(_valueTexts);
    }

    public uint PairCount { get; private set; }

    /// <summary>Adds the next pair and returns its number.</summary>
    /// <param name="pair">The canonical bytes of a label that sorts after the previous one.</param>
    /// <param name="postings">The reference to the posting list of the series that have it.</param>
    public uint Add(ReadOnlySpan<byte> pair, uint postings)
    {
        LabelView label = CanonicalLabels.TakeFirst(ref pair);
        if (_names.Count == 0 || !label.Name.SequenceEqual(_name))
        {
            _name = label.Name.ToArray();
            _nameWriter.Write(_name);
            _valueWriter.Restart();
            _names.Add((PairCount, _valueTexts.LengthBytes));
        }

        _valueWriter.Write(label.Value);
        _references.WriteUInt32(postings);
        return PairCount++;
    }

    /// <summary>Writes the symbols section, then the labels section that refers to it.</summary>
    public void Write(BlockFileWriter file)
    {
        TextSequence names = new(new ScratchReader(_nameTexts));
        TextSequence[] values = [.. _names.Select((name, i) => new TextSequence(new ScratchReader(
            _valueTexts, name.TextsStart, i + 1 < _names.Count ? _names[i + 1].TextsStart : _valueTexts.LengthBytes)))];
        WriteSymbols([names, .. values], file);
        WriteLabels(names, values, file);
    }

    private void WriteSymbols(TextSequence[] texts, BlockFileWriter file)
    {
        var symbols = new SymbolsBuilder(_scratch);
        var merge = new KeyMerge<TextSequence>(texts);
        while (merge.MoveNext())
        {
            uint symbol = symbols.Add(merge.Key);
            foreach (int holder in merge.Holders)
            {
                texts[holder].Symbols.Add(symbol);
            }
        }

        symbols.Write(file);
    }

    private void WriteLabels(TextSequence names, TextSequence[] values, BlockFileWriter file)
    {
        var head = new PayloadBuilder();
        head.WriteUInt32((uint)_names.Count);
        head.WriteUInt32(PairCount);
        int name = 0;
        foreach (uint symbol in names.Symbols)
        {
            head.WriteUInt32(symbol);
            head.WriteUInt32(_names[name++].FirstPair);
        }

        ScratchFile pairs = _scratch.Create();
        var references = new ScratchReader(_references);
        foreach (TextSequence ofName in values)
        {
            foreach (uint symbol in ofName.Symbols)
            {
                pairs.WriteUInt32(symbol);
                pairs.WriteUInt32(references.ReadUInt32());
            }
        }

        file.WriteSection(SectionType.Labels, head.Payload, pairs);
    }
}
