using System.Collections;
using System.Runtime.CompilerServices;

namespace Tsdb.Sql.Types;

/// <summary>An immutable list that is compared by its items, as the records that hold it are.</summary>
[CollectionBuilder(typeof(ValueList), nameof(ValueList.Create))]
internal sealed class ValueList<T>(T[] items) : IReadOnlyList<T>
{
    public int Count => items.Length;

    public T this[int index] => items[index];

    public IEnumerator<T> GetEnumerator() => ((IEnumerable<T>)items).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public override bool Equals(object? obj) => obj is ValueList<T> other && Count == other.Count && items.SequenceEqual(other);

    public override int GetHashCode() => items.Aggregate(0, HashCode.Combine);

    public override string ToString() => string.Join(", ", items);
}

internal static class ValueList
{
    public static ValueList<T> Create<T>(ReadOnlySpan<T> items) => new(items.ToArray());
}
