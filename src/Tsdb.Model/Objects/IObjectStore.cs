namespace Tsdb.Model.Objects;

/// <summary>Stores objects with names such as <c>parts/0123abcd</c>. Each is written atomically, and is visible at once. Safe for concurrent use.</summary>
/// <remarks>Failures are <see cref="ObjectStoreException"/>s that name the location and the remedy.</remarks>
internal interface IObjectStore : IDisposable
{
    /// <summary>The location, as a user would write it.</summary>
    string Address { get; }

    /// <summary>The objects at any depth below a directory, in ordinal order of their names; none when there is no such directory.</summary>
    Task<IReadOnlyList<StoredObject>> ListAsync(string directory, CancellationToken cancellationToken);

    /// <summary>Writes an object, replacing one of the same name. It is durable when this completes.</summary>
    Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken);

    /// <summary>Reads an object. The caller disposes the result.</summary>
    Task<StoredBytes> ReadAsync(string name, CancellationToken cancellationToken);

    /// <summary>Opens a range of at least one byte. The stream ends early if the object does, and throws an <see cref="IOException"/> if it breaks.</summary>
    Task<Stream> OpenAsync(string name, int offsetBytes, int lengthBytes, CancellationToken cancellationToken);

    /// <summary>Deletes an object if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken cancellationToken);
}
