namespace Tsdb.Model.Records;

/// <summary>The single fields of the latest dictionaries, which tell whether another one only adds fields to their row. Not thread-safe.</summary>
internal sealed class RecentFields
{
    private const int ComparedFields = 200_000;

    // Each by the hash of all fields of a row.
    private Dictionary<ulong, Field[]> _young = [];
    private Dictionary<ulong, Field[]> _old = [];
    private int _youngFields;

    public static Field[] Of(RecordLine line)
    {
        int count = 0;
        for (var counted = new RecordRow(line.Row); counted.TryReadField();)
        {
            count++;
        }

        var fields = new Field[count];
        var row = new RecordRow(line.Row);
        for (int i = 0; row.TryReadField(); i++)
        {
            fields[i] = new Field(RecordHash.Of(row.Key, 0), RecordHash.Of(row.Text, RecordHash.Mix(row.Bits) + (ulong)row.Type));
        }

        return fields;
    }

    public void Add(ulong content, Field[] fields)
    {
        if (_youngFields >= ComparedFields)
        {
            _old.Clear();
            (_young, _old, _youngFields) = (_old, _young, 0);
        }

        _youngFields += _young.TryAdd(content, fields) ? fields.Length : 0;
    }

    /// <summary>Returns the fields of an earlier row with the added ones; null if one would change its value, or the row's fields are unknown.</summary>
    public Field[]? Merge(ulong earlierContent, Field[] added)
    {
        if ((_young.GetValueOrDefault(earlierContent) ?? _old.GetValueOrDefault(earlierContent)) is not { } earlier)
        {
            return null;
        }

        Field[] merged = [.. earlier.Union(added)];
        return merged.DistinctBy(field => field.Key).Count() == merged.Length ? merged : null;
    }

    /// <summary>The hashes of a field's key and value.</summary>
    internal readonly record struct Field(ulong Key, ulong Value);
}
