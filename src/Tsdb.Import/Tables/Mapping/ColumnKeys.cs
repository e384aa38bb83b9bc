using Tsdb.Import.Tables.Sources;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>Gives each name in the rows of a table a key of its own, which it keeps in all later rows and imports. Not thread-safe.</summary>
internal sealed class ColumnKeys
{
    private readonly Dictionary<string, List<string>> _bySource = []; // a header may occur several times
    private readonly Dictionary<string, string> _sources = []; // by key, and by the name of a tag or field
    private readonly Dictionary<string, int> _lastSuffixes = [];
    private readonly Dictionary<string, string> _notes = []; // by source

    public ColumnKeys(IEnumerable<SavedColumn> saved)
    {
        foreach (SavedColumn column in saved)
        {
            Add(column.Source, column.Key);
            _sources.TryAdd(column.Name ?? column.Key, column.Source);
        }
    }

    /// <summary>Says which names were not given the key that they would have alone.</summary>
    public IEnumerable<string> Notes => _notes.Values;

    public string SourceOf(string key) => _sources[key];

    /// <summary>Returns a distinct key for each header of a row.</summary>
    public string[] Of(string[] headers)
    {
        string[] sources = [.. headers.Select((header, i) => header.Length > 0 ? header : $"column_{i + 1}")];
        var used = new HashSet<string>();
        string?[] keys = Array.ConvertAll(sources, source => _bySource.GetValueOrDefault(source)?.Find(used.Add));
        return [.. keys.Select((key, i) => key ?? KeyOfNew(sources[i], i, used))];
    }

    // The owner may have got its name from the user.
    private static bool Continues(string source, string owner) =>
        ColumnNames.Normalize(source) == ColumnNames.Normalize(owner) && ColumnNames.Marks(source) == ColumnNames.Marks(owner);

    private string KeyOfNew(string source, int position, HashSet<string> used)
    {
        string name = ColumnNames.Normalize(source) is { Length: > 0 } words ? words : $"column_{position + 1}";
        string? absentOwner = used.Contains(name) ? null : _sources.GetValueOrDefault(name);
        if (absentOwner is not null && Continues(source, absentOwner))
        {
            _notes[source] = $"\"{source}\" continues the column {name}, which was \"{absentOwner}\" before.";
            used.Add(name);
            return name;
        }

        string key = name;
        while (_sources.ContainsKey(key))
        {
            key = $"{name}_{_lastSuffixes[name] = _lastSuffixes.GetValueOrDefault(name, 1) + 1}";
        }

        if (absentOwner is not null)
        {
            _notes[source] = $"\"{source}\" is the new column {key}, because {name} is \"{absentOwner}\". If they are the same, name it {name}.";
        }

        Add(source, key);
        used.Add(key);
        return key;
    }

    private void Add(string source, string key)
    {
        _bySource.TryAdd(source, []);
        _bySource[source].Add(key);
        _sources[key] = source;
    }
}
