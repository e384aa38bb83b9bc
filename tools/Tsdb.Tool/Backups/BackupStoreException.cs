namespace Tsdb.Tool.Backups;

/// <summary>The backup store cannot be read or written.</summary>
/// <param name="message">The failure, its location and the remedy.</param>
/// <param name="innerException">The cause.</param>
internal sealed class BackupStoreException(string message, Exception? innerException = null) : IOException(message, innerException);
