namespace Tsdb.Ingest.LineProtocol;

/// <summary>Reports each skipped string field once. Thread-safe.</summary>
/// <param name="tell">The callback.</param>
internal sealed class SkippedStringFields(Action<StringField> tell)
{
    private const int MaxFields = 1000; // clients can send unboundedly many names

    private readonly Lock _gate = new();
    private volatile HashSet<ulong> _told = []; // hashes of measurement and key; replaced whole under _gate

    /// <summary>Returns true if the field was already reported or the limit is reached.</summary>
    public bool IsTold(ulong hash) => _told is var told && (told.Contains(hash) || told.Count >= MaxFields);

    /// <summary>Reports a field, unless another request already did or the limit is reached.</summary>
    public void Tell(ulong hash, StringField field)
    {
        lock (_gate)
        {
            if (IsTold(hash))
            {
                return;
            }

            _told = [.. _told, hash];
        }

        tell(field);
    }
}
