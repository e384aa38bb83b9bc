namespace Tsdb.Tool.Backups;

/// <summary>An object in a store, as a listing shows it.</summary>
/// <param name="Name">Its name in the directory that was listed.</param>
/// <param name="Written">Its modification time; the minimum time in a directory store, which is locked instead.</param>
internal readonly record struct StoredObject(string Name, DateTimeOffset Written);
