IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(args);

IResourceBuilder<TsdbResource> metrics = builder.AddTsdb("metrics");
builder.AddProject<Projects.Shop>("shop").WithHttpEndpoint().WithReference(metrics).WaitFor(metrics);

builder.Build().Run();
