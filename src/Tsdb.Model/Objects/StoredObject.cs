namespace Tsdb.Model.Objects;

/// <summary>An object in a store, as a listing shows it.</summary>
/// <param name="Name">Its name relative to the directory that was listed.</param>
/// <param name="Written">Its modification time, by the store's clock.</param>
internal readonly record struct StoredObject(string Name, DateTimeOffset Written);
