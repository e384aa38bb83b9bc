using System.Diagnostics;
using Tsdb.Model.Errors;

namespace Tsdb.Storage.Records;

/// <summary>Group commit for in-memory changes: the first caller to save writes the changes of all waiting callers. Safe for concurrent use.</summary>
/// <param name="gate">Guards the in-memory state. Lock order: the file lock first, then this lock.</param>
/// <param name="write">Writes changes to the file; never called concurrently. After a failure, its next call must write the full state.</param>
/// <param name="description">A description of the data, for error messages.</param>
internal sealed class UnsavedChanges<T>(Lock gate, Action<IReadOnlyList<T>> write, string description)
{
    private static readonly TimeSpan RetryAfterFailure = TimeSpan.FromSeconds(5);

    private readonly Lock _fileGate = new(); // guards the file
    private List<T> _unsaved = []; // guarded by the gate
    private long _version;      // counts the changes; written under the gate
    private long _savedVersion; // the changes that are on disk; written under _fileGate

    /// <summary>Increases with each change.</summary>
    public long Version => Volatile.Read(ref _version);

    private bool IsSaved => Volatile.Read(ref _savedVersion) == Volatile.Read(ref _version);

    /// <summary>Records a change. The caller holds the gate.</summary>
    public void Add(T change)
    {
        _unsaved.Add(change);
        Touch();
    }

    /// <summary>Records a change that <c>write</c> detects on its own. The caller holds the gate.</summary>
    public void Touch()
    {
        Debug.Assert(gate.IsHeldByCurrentThread, "The caller must hold the lock.");
        Volatile.Write(ref _version, _version + 1);
    }

    /// <summary>Completes when all earlier changes are durable.</summary>
    /// <exception cref="UnavailableException">The write failed.</exception>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => IsSaved ? ValueTask.CompletedTask : new ValueTask(Task.Run(Save, cancellationToken));

    /// <summary>The synchronous form of <see cref="SaveAsync"/>.</summary>
    public void Save()
    {
        if (IsSaved)
        {
            return;
        }

        lock (_fileGate)
        {
            List<T> changed;
            long version;
            lock (gate)
            {
                changed = _unsaved;
                version = _version;
                _unsaved = [];
            }

            if (version == _savedVersion)
            {
                return; // another call saved it meanwhile
            }

            try
            {
                write(changed);
            }
            catch (IOException error)
            {
                throw new UnavailableException($"The {description} cannot be written: {error.Message}", RetryAfterFailure, error);
            }

            Volatile.Write(ref _savedVersion, version);
        }
    }
}
