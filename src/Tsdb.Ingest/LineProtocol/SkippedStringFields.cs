namespace Tsdb.Ingest.LineProtocol;

/// <summary>Reports each skipped string field once. Thread-safe.</summary>
/// <param name="callback">The callback.</param>
internal sealed class SkippedStringFields(Action<StringField> callback)
{
    private const int MaxFields = 1000; // clients can send unboundedly many names

    private readonly Lock _gate = new();
    private volatile HashSet<ulong> _reported = []; // hashes of measurement and key; replaced whole under _gate

    /// <summary>Returns true if the field was already reported or the limit is reached.</summary>
    public bool IsReported(ulong hash) => _reported is var reported && (reported.Contains(hash) || reported.Count >= MaxFields);

    /// <summary>Reports a field, unless another request already did or the limit is reached.</summary>
    public void Report(ulong hash, StringField field)
    {
        lock (_gate)
        {
            if (IsReported(hash))
            {
                return;
            }

            _reported = [.. _reported, hash];
        }

        callback(field);
    }
}
