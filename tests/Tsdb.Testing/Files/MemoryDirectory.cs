namespace Tsdb.Testing.Files;

/// <summary>An in-memory directory, with its current and its synced entries. Guarded by the file system's lock.</summary>
/// <param name="names">Compares entry names.</param>
internal sealed class MemoryDirectory(StringComparer names)
{
    private Dictionary<string, object> _syncedEntries = new(names);

    /// <summary>The current entries; each is a <see cref="MemoryFile"/> or a <see cref="MemoryDirectory"/>.</summary>
    public SortedDictionary<string, object> Entries { get; } = new(names);

    /// <summary>Creates a subdirectory with the same comparer. The caller adds the entry.</summary>
    public MemoryDirectory CreateChild() => new(names);

    public void Sync() => _syncedEntries = new Dictionary<string, object>(Entries, names);

    /// <summary>Returns the directory tree that a crash would leave.</summary>
    public MemoryDirectory Survive(CrashSurvivors survivors, Random random)
    {
        var survivor = new MemoryDirectory(names);
        foreach (string name in _syncedEntries.Keys.Union(Entries.Keys, names).Order(StringComparer.Ordinal))
        {
            _syncedEntries.TryGetValue(name, out object? synced);
            Entries.TryGetValue(name, out object? seen);
            bool isNew = survivors == CrashSurvivors.Everything || (survivors == CrashSurvivors.AnyMix && random.Next(2) == 0);
            switch (isNew ? seen : synced)
            {
                case MemoryFile file:
                    survivor.Entries.Add(name, file.Survive(survivors, random));
                    break;
                case MemoryDirectory directory:
                    survivor.Entries.Add(name, directory.Survive(survivors, random));
                    break;
            }
        }

        survivor.Sync();
        return survivor;
    }
}
