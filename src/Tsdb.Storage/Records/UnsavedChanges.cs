using System.Diagnostics;
using Tsdb.Model.Errors;

namespace Tsdb.Storage.Records;

/// <summary>
/// What has changed in memory and is not in its file yet: whoever waits for the disk writes it for all who do. Safe for concurrent use.
/// </summary>
/// <param name="gate">Guards what is in memory; taken after the lock of the file, never before.</param>
/// <param name="write">Writes changes to the file; called by one thread at a time. When it fails, the next call has to write everything.</param>
/// <param name="what">What the changes are of, for messages.</param>
internal sealed class UnsavedChanges<T>(Lock gate, Action<IReadOnlyList<T>> write, string what)
{
    private static readonly TimeSpan RetryAfterFailure = TimeSpan.FromSeconds(5);

    private readonly Lock _fileGate = new(); // guards the file
    private List<T> _unsaved = []; // guarded by the gate
    private long _version;      // counts the changes; written under the gate
    private long _savedVersion; // the changes that are on disk; written under _fileGate

    /// <summary>Grows with each change.</summary>
    public long Version => Volatile.Read(ref _version);

    /// <summary>Takes a change. The caller holds the gate.</summary>
    public void Add(T change)
    {
        _unsaved.Add(change);
        Touch();
    }

    /// <summary>Notes that something changed that <c>write</c> finds out by itself. The caller holds the gate.</summary>
    public void Touch()
    {
        Debug.Assert(gate.IsHeldByCurrentThread, "Changes are counted where they are made.");
        Volatile.Write(ref _version, _version + 1);
    }

    /// <summary>Completes when every change before is on disk.</summary>
    /// <exception cref="UnavailableException">The disk refuses.</exception>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => Volatile.Read(ref _savedVersion) == Volatile.Read(ref _version)
        ? ValueTask.CompletedTask
        : new ValueTask(Task.Run(Save, cancellationToken));

    /// <summary>As <see cref="SaveAsync"/>, on this thread.</summary>
    public void Save()
    {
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
                throw new UnavailableException($"The {what} cannot be written: {error.Message}", RetryAfterFailure, error);
            }

            Volatile.Write(ref _savedVersion, version);
        }
    }
}
