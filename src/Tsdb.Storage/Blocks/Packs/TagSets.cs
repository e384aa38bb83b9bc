using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>The distinct tag sets of a pack, numbered in the order of their values, tag by tag. Read in place; safe for concurrent use.</summary>
internal sealed class TagSets
{
    /// <summary>The most tags of a pack. Each costs a code in every tag set, also in those that lack it.</summary>
    public const int MaxTags = 64;

    /// <summary>The order of names in canonical labels.</summary>
    public static readonly Comparer<byte[]> ByName = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    /// <summary>Wraps the tag sets at a cursor, and moves it past them.</summary>
    public TagSets(Section section, ref SectionCursor cursor)
    {
        Count = cursor.ReadCount(int.MaxValue - 1);
        Tags = new TagColumn[cursor.ReadCount(MaxTags)];
        for (int i = 0; i < Tags.Length; i++)
        {
            Tags[i] = new TagColumn(section, ref cursor, Count);
        }
    }

    public int Count { get; }

    /// <summary>Sorted by name.</summary>
    public TagColumn[] Tags { get; }

    /// <summary>Returns the sorted names of the tags that any of some packs has.</summary>
    public static string[] NamesOf(IEnumerable<TagSets> packs) =>
        [.. packs.SelectMany(pack => pack.Tags).DistinctBy(tag => tag.Name).OrderBy(tag => tag.NameUtf8, ByName).Select(tag => tag.Name)];

    /// <summary>Appends a key by which <see cref="CanonicalLabels.Compare"/> sorts the tag sets of several packs.</summary>
    /// <param name="tags">The pack's columns for the <see cref="NamesOf"/> all packs.</param>
    /// <param name="tagSet">The tag set.</param>
    /// <param name="key">Receives the key.</param>
    public static void WriteKey(TagColumn?[] tags, int tagSet, ArrayBufferWriter<byte> key)
    {
        foreach (TagColumn? tag in tags)
        {
            WriteTerminated(tag is null ? [] : tag.ValueOf(tag.CodeOf(tagSet)), key);
        }
    }

    /// <summary>Appends a name or a value of canonical labels.</summary>
    public static void WriteTerminated(ReadOnlySpan<byte> text, IBufferWriter<byte> into)
    {
        Span<byte> free = into.GetSpan(text.Length + 1);
        text.CopyTo(free);
        free[text.Length] = CanonicalLabels.Terminator;
        into.Advance(text.Length + 1);
    }

    /// <summary>Returns null if no tag set has the tag.</summary>
    public TagColumn? Find(string name) => Array.Find(Tags, tag => tag.Name == name);
}
