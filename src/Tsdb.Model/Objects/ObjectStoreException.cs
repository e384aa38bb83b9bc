namespace Tsdb.Model.Objects;

/// <summary>An object store cannot be read or written.</summary>
/// <param name="message">The failure, its location and the remedy.</param>
/// <param name="innerException">The cause.</param>
internal sealed class ObjectStoreException(string message, Exception? innerException = null) : IOException(message, innerException)
{
    /// <summary>True if the store responded that the object does not exist.</summary>
    public bool IsMissing { get; init; }

    /// <summary>True if the store responded that it denies access to this object, for example because it is archived. Others may be readable.</summary>
    public bool IsRefused { get; init; }
}
