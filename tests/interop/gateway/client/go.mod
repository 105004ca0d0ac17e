module upload

go 1.26
