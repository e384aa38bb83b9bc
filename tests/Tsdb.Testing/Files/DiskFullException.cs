namespace Tsdb.Testing.Files;

/// <summary>Thrown by a test file system that is out of space.</summary>
public sealed class DiskFullException : IOException
{
    /// <summary>Creates the exception for the file that could not be written.</summary>
    public DiskFullException(string path)
        : base($"{path}: no space left on the test disk.")
    {
    }
}
