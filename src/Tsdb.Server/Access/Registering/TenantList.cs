using System.Collections.Immutable;
using Tsdb.Model.Placement;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Registering;

/// <summary>The tenant entries of a <see cref="Registry"/>, sorted by name. Immutable.</summary>
/// <remarks>Its versions share the unchanged entries, so a change hashes, encodes and applies only its own.</remarks>
internal sealed class TenantList
{
    private readonly ImmutableArray<Item> _items;

    private TenantList(ImmutableArray<Item> items) => _items = items;

    public static TenantList Empty { get; } = new([]);

    public int Count => _items.Length;

    public IEnumerable<TenantEntry> Entries => _items.Select(item => item.Entry);

    /// <summary>The entries as lines of the file TENANTS.</summary>
    public IReadOnlyList<string> Lines => [.. _items.Select(item => item.Line)];

    /// <summary>The IDs of the tenants that are not being deleted.</summary>
    public IEnumerable<TenantId> LiveIds => _items.Where(item => !item.Entry.IsBeingDeleted).Select(item => item.Id);

    public static TenantList Of(IEnumerable<TenantEntry> entries) => Sorted(entries.Select(entry => new Item(entry)));

    /// <summary>Parses <see cref="Lines"/> into a list that shares the equal entries with this one.</summary>
    /// <exception cref="FormatException">A newer version wrote a line.</exception>
    public TenantList Parse(IEnumerable<string> lines)
    {
        Dictionary<string, Item> known = _items.ToDictionary(item => item.Line);
        return Sorted(lines.Select(line => known.GetValueOrDefault(line) ?? new Item(TenantFile.FromText(line))));
    }

    public TenantEntry? Find(string name) => IndexOf(name) is >= 0 and int index ? _items[index].Entry : null;

    public TenantEntry? Find(TenantId id) => _items.FirstOrDefault(item => item.Id == id)?.Entry;

    /// <summary>Returns a copy with an entry added or replaced.</summary>
    public TenantList With(TenantEntry entry) =>
        new(IndexOf(entry.Name) is var index && index >= 0 ? _items.SetItem(index, new Item(entry)) : _items.Insert(~index, new Item(entry)));

    public TenantList Without(string name) => IndexOf(name) is >= 0 and int index ? new(_items.RemoveAt(index)) : this;

    /// <summary>Returns the names that were added, replaced or removed since another version, each with its present entry, if any.</summary>
    public List<(string Name, TenantEntry? Entry)> ChangesSince(TenantList former)
    {
        List<(string, TenantEntry?)> changes = [];
        (int old, int own) = (0, 0);
        while (old < former.Count && own < Count)
        {
            (Item before, Item after) = (former._items[old], _items[own]);
            int order = before == after ? 0 : string.CompareOrdinal(before.Entry.Name, after.Entry.Name);
            if (order < 0)
            {
                changes.Add((before.Entry.Name, null));
                old++;
                continue;
            }

            if (before != after)
            {
                changes.Add((after.Entry.Name, after.Entry));
            }

            old += order == 0 ? 1 : 0;
            own++;
        }

        changes.AddRange(former._items.Skip(old).Select(item => (item.Entry.Name, (TenantEntry?)null)));
        changes.AddRange(_items.Skip(own).Select(item => (item.Entry.Name, (TenantEntry?)item.Entry)));
        return changes;
    }

    private static TenantList Sorted(IEnumerable<Item> items) => new([.. items.OrderBy(item => item.Entry.Name, StringComparer.Ordinal)]);

    private int IndexOf(string name) => _items.AsSpan().BinarySearch(new Sought(name));

    private sealed class Item(TenantEntry entry)
    {
        public TenantEntry Entry { get; } = entry;

        public TenantId Id { get; } = TenantId.OfName(entry.Name);

        public string Line { get; } = TenantFile.ToText(entry);
    }

    private readonly record struct Sought(string Name) : IComparable<Item>
    {
        public int CompareTo(Item? other) => string.CompareOrdinal(Name, other!.Entry.Name);
    }
}
